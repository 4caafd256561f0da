/**
 * Checks that any message renders within Slack's limits and reports what was truncated, and that untrusted text is
 * displayed without triggering markup.
 */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { wrapInFence } from '../../../src/adapters/chat-common/fenced.ts';
import { escapeText, toFenceLines, LOOKALIKES, unescapeInput } from '../../../src/adapters/slack/escape.ts';
import { renderMessage } from '../../../src/adapters/slack/render.ts';
import {
  code as codeBlock,
  compactFields,
  fields,
  table,
  text as textBlock,
  verbatim,
} from '../../../src/chat/build.ts';
import type { Action, Block, Inline, Message } from '../../../src/chat/message.ts';
import { toVisibleLine, toVisibleLines } from '../../../src/chat/visible.ts';
import { checkMessage } from '../../support/slack/check-message.ts';
import { readMrkdwn } from '../../support/slack/mrkdwn.ts';

const HOSTILE = [
  '<!channel>',
  '<@U1>',
  '```',
  '`',
  '*',
  '_x_',
  '~',
  '&amp;',
  '&',
  '<http://x|y>',
  ':fire:',
  '> ',
  '\u202e',
  '\n',
];
const anyText = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 40 }),
  fc
    .array(fc.oneof(fc.constantFrom(...HOSTILE), fc.string({ maxLength: 6 })), { maxLength: 12 })
    .map((all) => all.join('')),
  fc.constantFrom('', 'm1', 'x'.repeat(5000), '<&>'.repeat(1500), 'wide 漢字 '.repeat(300)),
);

const inline: fc.Arbitrary<Inline> = fc.oneof(
  fc.record({ kind: fc.constantFrom('plain', 'strong', 'mono'), text: anyText }),
  fc.record({ kind: fc.constant('time'), at: fc.integer({ min: 0, max: 4e12 }) }),
  fc.record({ kind: fc.constant('user'), principal: anyText, name: anyText }),
  fc.record({ kind: fc.constant('link'), text: anyText, url: anyText }),
);
const inlines = fc.array(inline, { maxLength: 6 });

const block: fc.Arbitrary<Block> = fc.oneof(
  fc.record({ kind: fc.constant('heading'), text: anyText }),
  fc.record({ kind: fc.constantFrom('text', 'note'), parts: inlines }),
  fc.record({
    kind: fc.constant('fields'),
    fields: fc.array(fc.record({ label: anyText, value: inlines }), { maxLength: 14 }),
  }),
  fc.record({
    kind: fc.constant('table'),
    columns: fc.array(anyText, { maxLength: 9 }),
    rows: fc.array(fc.array(anyText, { maxLength: 9 }), { maxLength: 30 }),
    chatColumns: fc.constantFrom(undefined, [0, 2]),
  }),
  fc.record({ kind: fc.constant('code'), text: anyText, title: fc.option(anyText) }),
  fc.record({ kind: fc.constant('code'), text: anyText, title: fc.option(anyText), fold: fc.constant(true) }),
  fc.constant({ kind: 'divider' }),
  fc.record({ kind: fc.constant('image'), alt: anyText, file: anyText }),
);

const action: fc.Arbitrary<Action> = fc
  .record({
    label: anyText,
    style: fc.constantFrom('primary', 'danger', 'plain'),
    token: fc.oneof(fc.string({ minLength: 1, maxLength: 300 }), fc.constant('same')),
    confirm: fc.option(fc.record({ title: anyText, text: anyText })),
    ask: fc.option(fc.record({ title: anyText, label: anyText, required: fc.boolean() })),
  })
  .map(({ ask, ...rest }) => (ask === null ? rest : { ...rest, ask }));

const message: fc.Arbitrary<Message> = fc.record({
  summary: anyText,
  tone: fc.constantFrom('good', 'info', 'warning', 'danger', 'neutral'),
  blocks: fc.array(block, { maxLength: 70 }),
  actions: fc.array(action, { maxLength: 40 }),
});

const POLICY = { allowsMention: (): boolean => false, allowsLink: (): boolean => false };

/** Removes HTTP links from text and note blocks. These links are intentional, so the validator must not report them. */
function withoutIntendedLinks(input: Message): Message {
  const dropLinks = (parts: readonly Inline[]): readonly Inline[] =>
    parts.filter((part) => part.kind !== 'link' || !/^https?:/i.test(part.url));
  return {
    ...input,
    blocks: input.blocks.map((item) =>
      item.kind === 'text' || item.kind === 'note' ? { ...item, parts: dropLinks(item.parts) } : item,
    ),
  };
}

describe('rendering for Slack', () => {
  test("fits any message within Slack's limits, without unintended mentions or links", () => {
    fc.assert(
      fc.property(message, (input) => {
        const { text, blocks } = renderMessage(withoutIntendedLinks(input));
        expect(checkMessage({ text, blocks }, POLICY)).toEqual([]);
      }),
      { numRuns: 150 },
    );
  }, 60_000);

  test('reports what was omitted from a long message and the command that displays it', () => {
    const code: Block = { kind: 'code', title: 'probe on m1', text: 'a line of output\n'.repeat(2000) };
    const data = {
      kind: 'run',
      run: 'r4k2x9a',
      cluster: 'prod',
      strategy: 'patch-in-place',
      state: 'running',
      steps: [],
    } as const;
    const shown = JSON.stringify(
      renderMessage({ summary: 'x', tone: 'info', blocks: [code, code, code, code, code], actions: [] }, data).blocks,
    );
    expect(shown).toMatch(/Not shown here: \d+ lines of “probe on m1”/);
    expect(shown).toContain('`/lxd runs r4k2x9a --text`');
  });

  test('keeps the last block when a message has more blocks than Slack allows', () => {
    const blocks = Array.from({ length: 120 }, (_, at): Block => ({ kind: 'code', title: null, text: `block ${at}` }));
    const next: Block = { kind: 'text', parts: [{ kind: 'plain', text: 'Next: this' }] };
    const shown = renderMessage({ summary: 'x', tone: 'info', blocks: [...blocks, next], actions: [] }).blocks;
    expect(shown.length).toBeLessThanOrEqual(50);
    expect(JSON.stringify(shown)).toContain('Next: this');
    expect(JSON.stringify(shown)).toMatch(/\d+ parts/);
  });
});

describe('layout', () => {
  const render = (...blocks: readonly Block[]) =>
    renderMessage({ summary: 'x', tone: 'info', blocks, actions: [] }).blocks;

  test('shows short labeled values as fields, and sentences below their labels', () => {
    const sentence = 'Lower the count from 402 to 387 on all three members.';
    expect(
      render(
        fields([
          ['Schema', '73'],
          ['Count', '402'],
        ]),
        fields([
          ['Action', sentence],
          ['Downtime', 'None'],
        ]),
        textBlock('After'),
      ),
    ).toMatchObject([
      { fields: [{ text: '*Schema*\n73' }, { text: '*Count*\n402' }] },
      { text: { text: `*Action*\n${sentence}` } },
      { text: { text: '*Downtime*\nNone' } },
      { text: { text: 'After' } },
    ]);
  });

  test('shows a compact list with one line per row', () => {
    expect(
      render(
        compactFields([
          ['04:40', 'Opened'],
          ['04:41', 'Resolved'],
        ]),
      ),
    ).toMatchObject([{ text: { text: '*04:40*  Opened\n*04:41*  Resolved' } }]);
  });

  test('lets Slack fold only long command output', () => {
    const long = 'line\n'.repeat(30);
    const blocks = render(textBlock('word '.repeat(200)), codeBlock('line'), verbatim(long), codeBlock(long));
    expect(blocks.map(({ expand }) => expand)).toEqual([true, true, true, false]);
  });

  test("uses one table block at most, and only within Slack's row limit", () => {
    const listing = (rows: number): Block =>
      table(
        ['Name'],
        Array.from({ length: rows }, () => ['m']),
        [0],
      );
    expect(render(listing(99), listing(1)).map(({ type }) => type)).toEqual(['table', 'section']);
    expect(render(listing(100)).map(({ type }) => type)).toEqual(['section']);
  });
});

/**
 * Returns the text as a reader would see it, with entities decoded and lookalike characters mapped back to the
 * originals.
 */
function toDisplayedText(mrkdwn: string): string {
  return normalizeLookalikes(readMrkdwn(mrkdwn));
}

function normalizeLookalikes(text: string): string {
  let normalized = text;
  for (const [mark, lookalike] of Object.entries(LOOKALIKES)) normalized = normalized.replaceAll(lookalike, mark);
  return normalized;
}

describe('untrusted text', () => {
  test('displays arbitrary bytes faithfully in a text block', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        const text = new TextDecoder().decode(bytes);
        expect(toDisplayedText(escapeText(text))).toBe(normalizeLookalikes(toVisibleLine(text)));
      }),
    );
  });

  test('displays arbitrary bytes faithfully in a code block, without closing the fence early', () => {
    fc.assert(
      fc.property(
        fc.oneof(
          anyText,
          fc.uint8Array({ maxLength: 200 }).map((bytes) => new TextDecoder().decode(bytes)),
        ),
        (text) => {
          const lines = toFenceLines(text);
          expect(toDisplayedText(lines.join('\n'))).toBe(normalizeLookalikes(toVisibleLines(text).join('\n')));
          expect(wrapInFence(lines).split('```')).toHaveLength(3);
          expect(lines.join('')).not.toMatch(/[<>]/);
        },
      ),
    );
  });

  test.each(['*bold*', '~gone~', '`code`', '_slanted_', '<!here>', '<@U1>', ':rotating_light:'])(
    'escapes %s',
    (text) => {
      const shown = escapeText(`a ${text} b`);
      expect(shown).not.toMatch(/[*~`<>]|:rotating_light:|\b_|_\b(?!\w)/);
      expect(toDisplayedText(shown)).toBe(`a ${text} b`);
    },
  );

  test('leaves underscores and colons inside words unchanged', () => {
    expect(escapeText('api_extensions 01:02:03 fd00::3 m1:8443')).toBe('api_extensions 01:02:03 fd00::3 m1:8443');
  });
});

test('restores what the user typed from the entities and links that Slack adds', () => {
  expect(unescapeInput('a &lt;b&gt; &amp; <https://x.example/y> <https://x.example|x.example> <@U1|ada>')).toBe(
    'a <b> & https://x.example/y x.example @ada',
  );
});
