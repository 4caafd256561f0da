import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { renderPayload } from '../../../src/adapters/discord/render.ts';
import {
  code,
  compactFields,
  fields,
  foldedCode,
  heading,
  message,
  mono,
  nextCommand,
  note,
  strong,
  table,
  text,
  time,
} from '../../../src/chat/build.ts';
import type { Message } from '../../../src/chat/message.ts';
import { anyBytes, anyRendered, anyText, HOSTILE_STRINGS } from './support/message-arbitraries.ts';
import { findActiveMarkup, readMarkdown } from './support/read-markdown.ts';
import { findViolations } from './support/validate.ts';

const toPayload = (content: Message) => renderPayload({ message: content, data: null });
const renderBodyText = (content: Message): string =>
  toPayload(content)
    .embeds.map(({ description }) => description ?? '')
    .join('\n');

describe('rendering for Discord', () => {
  test("fits any message within Discord's limits and adds a notice if content was omitted", () => {
    fc.assert(
      fc.property(anyRendered, (rendered) => {
        const payload = renderPayload(rendered);
        expect(findViolations(payload)).toEqual([]);
        const shown = JSON.stringify(payload.embeds);
        expect(shown.includes('-# Not shown here: ')).toBe(payload.omitted.length > 0);
      }),
      { numRuns: 150 },
    );
  });

  test('never lets input text trigger formatting, mentions, links, quotes or spoilers', () => {
    fc.assert(
      fc.property(anyRendered, (rendered) => {
        const payload = renderPayload(rendered);
        for (const fieldText of [
          payload.content,
          ...payload.embeds.flatMap(({ title, description, fields: all = [] }) => [
            title,
            description,
            ...all.flatMap(({ name, value }) => (name === '\u200b' ? [value] : [name, value])),
          ]),
        ]) {
          if (fieldText === undefined) continue;
          const { outsideCode } = readMarkdown(fieldText);
          expect(findActiveMarkup(outsideCode.replace(/^-# /gm, ''))).toEqual([]);
        }
      }),
      { numRuns: 150 },
    );
  });

  test('keeps any output from a member inside its code fence', () => {
    fc.assert(
      fc.property(fc.oneof(anyBytes, anyText(2000)), (output) => {
        const payload = toPayload(
          message('Output', 'info', [heading('Output of m1'), code(output, 'journal'), text('after')]),
        );
        const embedText = payload.embeds.map(({ description }) => description ?? '').join('\n');
        expect(embedText.split('```')).toHaveLength(3);
        expect(readMarkdown(embedText).outsideCode.split('\n').slice(-1)).toEqual(
          payload.omitted.length === 0 ? ['after'] : [expect.stringContaining('Not shown')],
        );
      }),
      { numRuns: 150 },
    );
  });

  test.each(['1. item\\', '- item\\', '# item'])(
    'truncates a long table row that starts with %j without activating markup',
    (head) => {
      const cells = Array<string>(12).fill('x*_`'.repeat(75));
      const payload = toPayload(
        message('Members', 'info', [table(['name', ...cells.map(() => 'a')], [[head, ...cells]])]),
      );
      const shown = payload.embeds.map(({ description }) => description ?? '').join('\n');
      expect(payload.omitted).not.toEqual([]);
      expect(findActiveMarkup(readMarkdown(shown).outsideCode.replace(/^-# /gm, ''))).toEqual([]);
    },
  );

  test.each(HOSTILE_STRINGS)('escapes the summary %j', (hostile) => {
    const { content } = toPayload(message(hostile, 'info', []));
    expect(findActiveMarkup(readMarkdown(content).outsideCode)).toEqual([]);
  });

  test('shows the number of lines omitted from truncated output and the command that displays them', () => {
    const lines = Array.from({ length: 900 }, (_, at) => `line ${at} of the journal`).join('\n');
    const payload = renderPayload({
      message: message('Run r4k2x9a failed', 'danger', [code(lines, 'journal of m1:'), nextCommand('runs r4k2x9a')]),
      data: { kind: 'run', run: 'r4k2x9a', cluster: 'prod', strategy: 'patch-in-place', state: 'failed', steps: [] },
    });
    expect(payload.omitted).toEqual([expect.stringMatching(/^\d+ lines of “journal of m1”$/)]);
    const shown = payload.embeds.map(({ description }) => description).join('\n');
    expect(shown).toContain('`/lxd runs r4k2x9a`');
    expect(shown).toContain('Next: ');
    const shownLineCount = shown.split('\n').filter((line) => line.startsWith('line ')).length;
    expect(payload.omitted[0]).toBe(`${900 - shownLineCount} lines of “journal of m1”`);
  });

  test('renders a collapsed code block as one line of subtext with its line count', () => {
    const payload = toPayload(
      message('Plan', 'info', [foldedCode(Array.from({ length: 20 }, () => 'echo').join('\n'), '1-back-up, exactly:')]),
    );
    expect(payload.omitted).toEqual(['20 lines of “1-back-up, exactly”']);
    expect(payload.embeds[0]?.description).toMatch(/^-# 1-back-up, exactly: 20 lines, too long to show\n/);
  });

  test('omits a heading that repeats the summary', () => {
    const payload = toPayload(message('prod is healthy', 'good', [heading('prod is healthy'), text('Nothing to do.')]));
    expect(payload).toMatchObject({ content: '🟢 prod is healthy', embeds: [{ description: 'Nothing to do.' }] });
    expect(payload.embeds[0]?.title).toBeUndefined();
  });

  test('renders a message without a body as a single line with no embed', () => {
    expect(toPayload(message('Reading 3 members…', 'neutral', []))).toEqual({
      content: '⚪ Reading 3 members…',
      embeds: [],
      components: [],
      files: [],
      omitted: [],
    });
  });

  test('omits and reports files that exceed the size or count limit', () => {
    const large = { name: 'big.html', mime: 'text/html', bytes: new Uint8Array(10 * 1024 * 1024 + 1) };
    const small = Array.from({ length: 11 }, (_, at) => ({
      name: `${at}.md`,
      mime: 'text/plain',
      bytes: new Uint8Array(1),
    }));
    const payload = renderPayload({ message: message('Export', 'info', []), data: null, files: [large, ...small] });
    expect(payload.files).toHaveLength(10);
    expect(payload.omitted).toEqual([
      'the file big.html (11 MiB, limit 10 MiB)',
      'the file 10.md (limit 10 files per message)',
    ]);
  });

  test('embeds an attached image, and shows the alt text if the file is missing', () => {
    const image = { name: 'timeline.png', mime: 'image/png', bytes: new Uint8Array(3) };
    const content = message('Timeline', 'info', [
      text('All of it'),
      { kind: 'image', alt: 'timeline', file: 'timeline.png' },
    ]);
    expect(renderPayload({ message: content, data: null, files: [image] }).embeds).toEqual([
      { color: 0x3b82f6, description: 'All of it', image: { url: 'attachment://timeline.png' } },
    ]);
    expect(renderBodyText(content)).toBe('All of it\n\\[image: timeline\\]');
  });
});

describe('text is shown once', () => {
  const ben = { kind: 'user', principal: 'discord:123456', name: 'discord:123456' } as const;

  test.each([
    ['equals the summary', text('Ben approved'), 'Ben approved'],
    ['has markup', text(ben, ' approved ', mono('r1')), '<@123456> approved `r1`'],
    ['is longer than a summary', text('word '.repeat(150)), 'word '.repeat(150)],
  ])('a message of one line that %s has no embed', (_, line, shown) => {
    expect(toPayload(message('Ben approved', 'good', [line]))).toMatchObject({ content: `🟢 ${shown}`, embeds: [] });
  });

  test('a first line that includes the summary replaces it', () => {
    const card = message('Last log lines', 'info', [text(strong('04:40'), ' Last log lines'), code('failed')]);
    expect(toPayload(card)).toMatchObject({
      content: '🔵 **04:40** Last log lines',
      embeds: [{ description: '```\nfailed\n```' }],
    });
  });

  test('a heading that only adds a mark to the summary is no title', () => {
    const { embeds } = toPayload(message('prod: down', 'info', [heading('✗ prod: down'), text('Why')]));
    expect(embeds).toEqual([{ color: 0x3b82f6, description: 'Why' }]);
  });
});

describe('labeled values', () => {
  const render = (...blocks: Message['blocks']) =>
    toPayload(message('Plan', 'info', [heading('Plan'), ...blocks])).embeds;

  test('are fields, and the text after them stays after them in the same embed', () => {
    const action = 'Lower nodes.api extensions from 402 to 387 on all members.';
    expect(
      render(
        text('Before'),
        fields([
          ['Action', action],
          ['Downtime', 'None'],
        ]),
        text('After'),
        note('Run r1'),
      ),
    ).toEqual([
      {
        color: 0x3b82f6,
        description: 'Before',
        fields: [
          { name: 'Action', value: action, inline: false },
          { name: 'Downtime', value: 'None', inline: false },
          { name: '\u200b', value: 'After\n\n-# Run r1' },
        ],
      },
    ]);
  });

  test('are complete if a value is too long for a field', () => {
    const lost = 'x'.repeat(1500);
    expect(
      render(
        fields([
          ['Check', 'Power'],
          ['Lost', lost],
        ]),
      ),
    ).toMatchObject([{ fields: [{ name: 'Check' }] }, { description: `**Lost**\n${lost}` }]);
  });

  test('take one line each in a compact list', () => {
    const rows = Array.from({ length: 30 }, (_, at) => [`04:${10 + at}`, 'event'] as const);
    const description = rows.map(([label]) => `**${label}** event`).join('\n');
    expect(render(compactFields(rows))).toEqual([{ color: 0x3b82f6, description }]);
  });
});

test('a listing that is too wide stays one table, with remarks below their rows', () => {
  const rows = [
    ['m3', '10.0.0.3', '? unreachable (offline)', 'voter', '?'],
    ['m1', '10.0.0.1', 'online', 'leader', '5.21.2'],
  ];
  const card = message('Members', 'info', [table(['Name', 'Address', 'State', 'Role', 'LXD'], rows, [0, 2, 3, 4])]);
  expect(renderBodyText(card).split('\n').slice(1, -1)).toEqual([
    'Name State         Role   LXD',
    'm3   ? unreachable voter  ?',
    '  (offline)',
    'm1   online        leader 5.21.2',
  ]);
});

describe('Discord payloads', () => {
  test('renders a status card', () => {
    const card = message('prod: needs attention (1 critical)', 'danger', [
      heading('prod: needs attention (1 critical)'),
      text('✗ Every member runs ', strong('5.21.2'), ', the database records 402'),
      fields([
        ['Health', 'critical'],
        ['Read at', [time(1_763_884_656_000, 1_763_884_700_000)]],
      ]),
      table(
        ['member', 'version', 'rev', 'extensions', 'recorded', 'schema', 'daemon', 'instances'],
        ['m1', 'm2', 'm3'].map((name) => [
          name,
          '5.21.2-2f4ba6b',
          '30131',
          '387',
          '402 ≠',
          '73',
          '✗ crash-looping',
          '2',
        ]),
      ),
      note('Records from a copy on the disk of ', mono('m2')),
      nextCommand('explain prod'),
    ]);
    expect(toPayload(card)).toMatchInlineSnapshot(`
      {
        "components": [],
        "content": "🔴 prod: needs attention (1 critical)",
        "embeds": [
          {
            "color": 14232864,
            "description": "✗ Every member runs **5.21.2**, the database records 402",
            "fields": [
              {
                "inline": true,
                "name": "Health",
                "value": "critical",
              },
              {
                "inline": true,
                "name": "Read at",
                "value": "07:57 UTC (<t:1763884656:R>)",
              },
              {
                "name": "​",
                "value": "-# member · version · rev · extensions · recorded · schema · daemon · instances
      **m1**  5.21.2-2f4ba6b · rev 30131 · extensions 387 · recorded 402 ≠ · schema 73 · ✗ crash-looping · instances 2
      **m2**  5.21.2-2f4ba6b · rev 30131 · extensions 387 · recorded 402 ≠ · schema 73 · ✗ crash-looping · instances 2
      **m3**  5.21.2-2f4ba6b · rev 30131 · extensions 387 · recorded 402 ≠ · schema 73 · ✗ crash-looping · instances 2

      -# Records from a copy on the disk of \`m2\`

      Next: \`/lxd explain prod\`",
              },
            ],
          },
        ],
        "files": [],
        "omitted": [],
      }
    `);
  });

  test('renders the buttons of an approval card', () => {
    const card = message(
      'Recovery of prod: r4k2x9a is awaiting approval',
      'info',
      [text('patch-in-place'), nextCommand('approve r4k2x9a', 'reject r4k2x9a')],
      [
        { label: 'Approve', style: 'primary', token: 'T1', confirm: null },
        { label: 'Stop 4 instances', style: 'danger', token: 'T2', confirm: { title: 'Sure?', text: '4 stop' } },
        {
          label: 'Reject',
          style: 'plain',
          token: 'T3',
          confirm: null,
          ask: { title: 'Reject', label: 'Why', required: true },
        },
      ],
    );
    expect(toPayload(card).components).toMatchInlineSnapshot(`
      [
        {
          "components": [
            {
              "custom_id": "T1",
              "label": "Approve",
              "style": 1,
              "type": 2,
            },
            {
              "custom_id": "sure:T2",
              "label": "Stop 4 instances",
              "style": 4,
              "type": 2,
            },
            {
              "custom_id": "ask!:T3",
              "label": "Reject",
              "style": 2,
              "type": 2,
            },
          ],
          "type": 1,
        },
      ]
    `);
  });
});
