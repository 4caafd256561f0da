/** Tests how messages are rendered for a terminal. */
import { readdirSync, readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { displayWidth } from '../../../src/chat/columns.ts';
import { wrap } from '../../../src/adapters/console/word-wrap.ts';
import { renderCard, renderMessage } from '../../../src/adapters/console/render.ts';
import { COLORED, PLAIN } from '../../../src/adapters/console/style.ts';
import { renderTable } from '../../../src/adapters/console/table.ts';
import {
  verbatim,
  code,
  fields,
  foldedCode,
  heading,
  message,
  mono,
  note,
  table,
  text,
} from '../../../src/chat/build.ts';
import type { Message } from '../../../src/chat/message.ts';
import { formatKillCommand, formatResetAndStartCommand } from '../../../src/text/shell-commands.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';

const PLAIN_60 = { width: 60, style: PLAIN };

const CARD: Message = message(
  'prod: needs attention',
  'danger',
  [
    heading('prod: needs attention'),
    text('Run ', mono('explain'), ' for more; this sentence is long enough to be wrapped.'),
    table(
      ['member', 'version', 'note'],
      [
        ['m1', '5.21.2', 'short'],
        ['m2-with-a-name', '5.21.2', 'a longer remark that needs two lines or more'],
      ],
    ),
    fields([
      ['Downtime', 'none'],
      ['Instances', 'keep running'],
    ]),
    code('first\n\u001b[2Jsecond\n', 'log'),
    note('small print'),
  ],
  [
    { label: 'Approve', style: 'primary', token: 'secret-token', confirm: null },
    { label: 'Reject', style: 'danger', token: 'other-token', confirm: null },
  ],
);

describe('a card', () => {
  test('is laid out to fit the terminal width', () => {
    expect(`\n${renderMessage(CARD, PLAIN_60).join('\n')}\n`).toMatchInlineSnapshot(`
      "
      ● prod: needs attention
        Run explain for more; this sentence is long enough to be
        wrapped.

        member          version  note
        m1              5.21.2   short
        m2-with-a-name  5.21.2   a longer remark that needs two
                                 lines or more

        Downtime   none
        Instances  keep running

        log
        │ first
        │ ␛[2Jsecond

        small print

        [1] Approve   [2] Reject
      "
    `);
  });

  test('does not show button tokens', () => {
    expect(renderMessage(CARD, PLAIN_60).join('\n')).not.toContain('token');
  });

  test('has the same text with and without colors', () => {
    const colored = renderMessage(CARD, { width: 60, style: COLORED }).join('\n');
    // oxlint-disable-next-line no-control-regex -- strips ANSI color codes
    expect(colored.replace(/\u001b\[[0-9;]*m/g, '')).toBe(renderMessage(CARD, PLAIN_60).join('\n'));
    expect(colored).not.toContain('\u001b[2J');
  });

  test('is rendered as its summary if it has no blocks', () => {
    expect(renderMessage(message('asking…', 'neutral', []), PLAIN_60)).toEqual(['asking…']);
  });

  test('collapses a long code block and shows the number of hidden lines', () => {
    const long = Array.from({ length: 40 }, (_, index) => `line ${index}`).join('\n');
    const lines = renderMessage(message('m', 'neutral', [foldedCode(long, 'script')]), PLAIN_60);
    expect(lines).toEqual(['  script', '  │ line 0', '  ┊ … 39 more lines']);
  });
});

describe('text that users copy or compare', () => {
  const NARROW = { width: 40, style: PLAIN };
  const NEXT = text('Lower the recorded number, after an approval: ', mono('/lxd recover prod --dry-run'), '.');

  test('keeps a command on one line and in its color', () => {
    const card = message('m', 'info', [NEXT]);
    expect(renderMessage(card, NARROW)).toEqual([
      '  Lower the recorded number, after an',
      '  approval: /lxd recover prod --dry-run.',
    ]);
    expect(renderMessage(card, { ...NARROW, style: COLORED })[1]).toContain(
      COLORED.mono('/lxd recover prod --dry-run'),
    );
  });

  test('leaves a command that is wider than the line to the terminal', () => {
    const card = message('m', 'info', [text(mono('/lxd recover prod --strategy planned-downgrade --to 5.21.2'))]);
    expect(renderMessage(card, NARROW)).toEqual(['  /lxd recover prod --strategy planned-downgrade --to 5.21.2']);
  });

  test('prints a block of commands without wrapping or a prefix, even in a thread', () => {
    const commands = [formatResetAndStartCommand(SNAP_LXD), formatKillCommand(SNAP_LXD)];
    const card = message('m', 'info', [verbatim(commands.join('\n'), 'On m1')]);
    expect(renderCard(card, 'thread', NARROW).split('\n')).toEqual(['┊   On m1', ...commands]);
  });

  test('breaks no shell command in the messages of the wording snapshots', () => {
    const root = new URL('../../', import.meta.url);
    const sentences = readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((name) => /wording\/.*\.txt$/.test(name))
      .flatMap((name) => readFileSync(new URL(name, root), 'utf8').split('\n'));
    const commands = sentences.flatMap((sentence) => {
      const found = sentence.match(
        /sudo (?:snap|systemctl|journalctl|kill|lx[cd]|rm|mv|\/snap\S+) (?:[^.,:()"]|\.\S)+/g,
      );
      const lines = found === null ? [] : renderMessage(message('m', 'info', [text(sentence)]), NARROW);
      return (found ?? []).map((command) => ({
        sentence,
        isWhole: lines.some((line) => line.includes(command.trim())),
      }));
    });
    expect(commands.length).toBeGreaterThan(50);
    expect(commands.filter(({ isWhole }) => !isWhole)).toEqual([]);
  });

  test('keeps a number on the same line as its unit', () => {
    expect(wrap('It ran 22 s. Then 3 min 20 s, and 5 more', 9)).toEqual([
      'It ran',
      '22 s.',
      'Then',
      '3 min',
      '20 s, and',
      '5 more',
    ]);
  });

  test('gives a heading a single icon and aligns its wrapped lines', () => {
    const renderHeading = (input: string): readonly string[] =>
      renderMessage(message('m', 'danger', [heading(input)]), NARROW);
    expect(renderHeading('✗ Every member runs 5.21.2, but the database records 402')).toEqual([
      '✗ Every member runs 5.21.2, but the',
      '  database records 402',
    ]);
    expect(renderHeading('prod: healthy')).toEqual(['● prod: healthy']);
  });
});

describe('word wrapping', () => {
  test('never exceeds the width and drops only spaces', () => {
    fc.assert(
      fc.property(fc.string({ maxLength: 120 }), fc.integer({ min: 2, max: 40 }), (input, width) => {
        const lines = wrap(input, width);
        expect(lines.every((line) => displayWidth(line) <= width)).toBe(true);
        expect(lines.join('').replaceAll(' ', '')).toBe(input.replaceAll(' ', ''));
      }),
    );
  });

  test.each([
    ['日本', 4],
    ['e\u0301', 1],
    ['🔴', 2],
    ['✅', 2],
    ['⏳', 2],
    ['⚠\ufe0f', 2],
    ['👩‍🚒', 2],
    ['🇩🇪', 2],
    ['✗ ▓░ ≠', 6],
  ])('measures %s as %i columns wide', (characters, width) => {
    expect(displayWidth(characters)).toBe(width);
  });

  test('never splits a grapheme cluster', () => {
    expect(wrap('👩‍🚒👩‍🚒👩‍🚒', 4)).toEqual(['👩‍🚒👩‍🚒', '👩‍🚒']);
  });
});

describe('a table', () => {
  test('keeps its columns aligned when it is too wide', () => {
    const lines = renderTable(['a', 'b'], [['x'.repeat(30), 'one two three four five six']], 40);
    expect(lines.every((line) => displayWidth(line) <= 40)).toBe(true);
    const column = (lines[1] ?? '').indexOf('one');
    expect((lines[2] ?? '').slice(column)).not.toMatch(/^\s/);
  });
});
