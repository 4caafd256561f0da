/** The command parser: which lines it accepts, which it refuses, and that every error has a next step. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { parseLine, type ParsedLine } from '../../src/app/parser/parse.ts';
import { MAX_LINE } from '../../src/app/parser/tokenize.ts';
import type { Problem } from '../../src/domain/common/problem.ts';
import { unprefixedCommand, richTextToString } from '../../src/domain/common/rich-text.ts';

const CLUSTERS = ['prod', 'lab-2'];

function read(line: string): { readonly name: string; readonly values: ParsedLine['values'] } {
  const parsed = parseLine(line, COMMANDS, CLUSTERS);
  if (!parsed.ok) throw new Error(`${parsed.error.code}: ${parsed.error.text}`);
  return { name: parsed.value.command.name, values: parsed.value.values };
}

function refuse(line: string): Problem {
  const parsed = parseLine(line, COMMANDS, CLUSTERS);
  if (parsed.ok) throw new Error(`unexpectedly parsed as ${parsed.value.command.name}`);
  return parsed.error;
}

test('the cluster name is optional if only one cluster is configured', () => {
  const parsed = parseLine('recover --dry-run', COMMANDS, ['prod']);
  expect(parsed).toMatchObject({ ok: true, value: { values: { cluster: 'prod', 'dry-run': true } } });
});

describe('a valid line', () => {
  test.each([
    ['status'],
    ['/lxd status'],
    ['lxd status'],
    ['  /LXD   STATUS  '],
    ['@lockstep status'],
    ['<@U0123ABC> status'],
    ['<@!99887766> /lxd status'],
    ['/status'],
    ['`/lxd status`'],
    ['```/lxd status```'],
    ['`/lxd` status'],
    ['*status*'],
    ['> status'],
    ['\u2022 /lxd status'],
    ['Next: /lxd status'],
    ["'status'"],
    ['“/lxd status”'],
    ['@lockstep: status'],
    ['@lockstep, status'],
    ['@lockstep! status'],
    ['@lockstep — status'],
    [': status'],
    ['／lxd ｓｔａｔｕｓ'],
  ])('parses %s as the status of all clusters', (line) => {
    expect(read(line)).toEqual({ name: 'status', values: { cluster: null, member: null, since: null } });
  });

  test.each([
    ['recover prod --strategy patch-in-place --dry-run'],
    ['recover --dry-run --strategy=patch-in-place prod'],
    ['--dry-run recover prod --strategy PATCH-IN-PLACE'],
    ['recover prod \u2014strategy patch-in-place \u2013\u2013dry-run'.replace('\u2013\u2013', '\u2014')],
  ])('accepts options in any position: %s', (line) => {
    expect(read(line).values).toMatchObject({ cluster: 'prod', strategy: 'patch-in-place', 'dry-run': true });
  });

  test.each([
    ['recover prod --reason "two words"', 'two words'],
    ["recover prod --reason 'two words'", 'two words'],
    ['recover prod --reason \u201ctwo words\u201d', 'two words'],
    ['recover prod --reason=\u2018two words\u2019', 'two words'],
    ['recover prod --reason="it\'s late"', "it's late"],
    ['recover prod --reason "$(reboot); rm -rf / | `id` > /x"', '$(reboot); rm -rf / | `id` > /x'],
    ['recover prod --reason "--dry-run"', '--dry-run'],
    ['recover prod --reason "a “quick” loop"', 'a “quick” loop'],
    ['recover prod --reason “a “quick”, “safe” loop”', 'a “quick”, “safe” loop'],
    ['recover prod --reason ""quick" and ("safe") --dry-run"', '"quick" and ("safe") --dry-run'],
    ['recover prod --reason „ein „schneller“ Lauf“', 'ein „schneller“ Lauf'],
    ["recover prod --reason 'a 'quick' loop'", "a 'quick' loop"],
    ['recover prod --reason "the 19" rack" --strategy "sql-live"', 'the 19" rack'],
    ['recover prod --reason "an "open quote" --strategy "sql-live"', 'an "open quote'],
  ])('accepts every kind of quotation mark: %s', (line, reason) => {
    expect(read(line).values).toMatchObject({ reason, 'dry-run': false });
  });

  test.each(['PROD', 'prod.', '#prod', '(prod)', '"Prod"', 'prod?', '`prod`', 'ｐｒｏｄ'])(
    'reads %s as the cluster prod',
    (word) => {
      expect(read(`status ${word}`).values).toMatchObject({ cluster: 'prod' });
    },
  );

  test.each(['timeline i4k2x9a', 'timeline incident i4k2x9a', 'timeline Run i4k2x9a'])(
    'reads the subject id from %s',
    (line) => {
      expect(read(line).values).toMatchObject({ about: 'i4k2x9a' });
    },
  );

  test.each(['help Status', 'help STATUS.', 'help /status', 'help "status"'])(
    'parses %s as help for status',
    (line) => {
      expect(read(line)).toEqual({ name: 'help', values: { command: 'status' } });
    },
  );

  test.each(['patch‑in‑place', 'patch–in–place', 'Patch_in_place', '"patch in place"'])(
    'reads %s as the strategy patch-in-place',
    (word) => {
      expect(read(`recover prod --strategy ${word}`).values).toMatchObject({ strategy: 'patch-in-place' });
    },
  );

  test.each([
    ['90min', 5_400_000],
    ['1w', 604_800_000],
    ['2h30', 9_000_000],
    ['1.5h', 5_400_000],
    ['7 days', 604_800_000],
    ['7 d', 604_800_000],
    ['last week', 604_800_000],
  ])('accepts --since %s', (duration, since) => {
    expect(read(`status prod --since ${duration}`).values).toEqual({ cluster: 'prod', member: null, since });
    expect(read(`status --since ${duration} prod`).values).toEqual({ cluster: 'prod', member: null, since });
  });

  test('treats a trailing & as --no-wait', () => {
    expect(read('approve r4k2x9a &').values).toMatchObject({ run: 'r4k2x9a', 'no-wait': true });
    expect(read('approve &').values).toMatchObject({ run: null, 'no-wait': true });
    expect(read('approve --no-wait &').values).toMatchObject({ run: null, 'no-wait': true });
  });

  test('reads an unquoted reason to the end of the line', () => {
    expect(read("reject r4k it's too late").values).toEqual({ run: 'r4k', why: "it's too late" });
    expect(read('reject not tonight').values).toEqual({ run: null, why: 'not tonight' });
  });

  test('treats -- as the end of the options', () => {
    expect(read('reject -- --really').values).toEqual({ run: null, why: '--really' });
  });

  test('converts durations to milliseconds', () => {
    expect(read('status prod --since 7d').values).toMatchObject({ since: 7 * 86_400_000 });
    expect(read('status --since=90S').values).toMatchObject({ since: 90_000 });
  });

  test('shows help for a missing command, --help and -h', () => {
    expect(read('/lxd')).toEqual({ name: 'help', values: { command: null } });
    expect(read('recover --help')).toEqual({ name: 'help', values: { command: 'recover' } });
    expect(read('status prod -h')).toEqual({ name: 'help', values: { command: 'status' } });
  });

  test('treats a non-breaking space as a space', () => {
    expect(read('status\u00a0prod').values).toMatchObject({ cluster: 'prod' });
  });
});

describe('an invalid line', () => {
  test.each([
    ['', 'empty'],
    ['   ', 'empty'],
    ['statsu', 'unknown-command'],
    ['frobnicate prod', 'unknown-command'],
    ['status prdo', 'unknown-cluster'],
    ['status prod; reboot', 'bad-argument'],
    ['status $(reboot)', 'unknown-cluster'],
    ['status prod lab-2', 'unknown-member'],
    ['status prod | sh', 'bad-argument'],
    ['status --sicne 7d', 'unknown-option'],
    ['status --since', 'bad-argument'],
    ['status --since soon', 'bad-argument'],
    ['status --since 0d', 'bad-argument'],
    ['status --since 1d --since 2d', 'bad-argument'],
    ['recover', 'missing-argument'],
    ['resume', 'missing-argument'],
    ['recover prod --dry-run=yes', 'bad-argument'],
    ['recover prod --strategy ptach-in-place', 'bad-argument'],
    ['recover prod --reason ""', 'bad-argument'],
    ['recover prod --reason "never closed', 'bad-argument'],
    ['approve four', 'bad-argument'],
    ['approve --confirm-stop -1', 'bad-argument'],
    ['approve --confirm-stop 1e3', 'bad-argument'],
    ['help statsu', 'unknown-command'],
    ['status pr\u200bod', 'control-characters'],
    ['status pr\u0000od', 'control-characters'],
    ['status \u001b[31mprod', 'control-characters'],
    ['status --constructor x', 'unknown-option'],
    ['status --__proto__ x', 'unknown-option'],
  ])('refuses %j with %s', (line, code) => {
    expect(refuse(line).code).toBe(code);
  });

  test('refuses a line of 10,000 characters and accepts one at the length limit', () => {
    expect(refuse(`reject ${'x'.repeat(10_000)}`).code).toBe('line-too-long');
    expect(read(`reject ${'x'.repeat(MAX_LINE - 7)}`).name).toBe('reject');
  });

  test('suggests the closest match for a typo', () => {
    expect(refuse('statsu')).toMatchObject({
      next: unprefixedCommand('status'),
      text: expect.stringContaining('Did you mean status?'),
    });
    expect(refuse('status prdo').text).toContain('Did you mean prod?');
    expect(refuse('status --sicne 7d').text).toContain('Did you mean --since?');
    expect(refuse('recover prod --strategy ptach-in-place').text).toContain('Did you mean patch-in-place?');
  });

  test('suggests a configured cluster only for a read-only command', () => {
    const missing = (line: string) => {
      const parsed = parseLine(line, COMMANDS, ['lab-2', 'lab-3']);
      return parsed.ok ? null : richTextToString(parsed.error.next);
    };
    expect(missing('recover')).toBe('recover <cluster>');
    expect(missing('recover --dry-run')).toBe('recover lab-2 --dry-run');
    expect(missing('upgrade --to 5.21.2')).toBe('upgrade <cluster> --to 5.21.2');
  });

  test('lists the choices for a missing argument', () => {
    expect(refuse('resume').text).toContain('one of retry, done.');
  });

  test('shows an example that can be typed as is for an invalid choice', () => {
    expect(refuse('recover prod --strategy sideways').next).toMatch(/^Try --strategy [a-z-]+$/);
    expect(refuse('resume rety').next).toEqual(unprefixedCommand('resume retry'));
  });

  test('explains that shell operators are not supported', () => {
    expect(refuse('status prod; reboot').text).toContain('not a shell');
    expect(refuse('status prod && reboot').text).toContain('not a shell');
  });
});

describe('an arbitrary line', () => {
  const words = fc.constantFrom(
    'status',
    'recover',
    'approve',
    'prod',
    '--reason',
    '--dry-run',
    '=',
    '"',
    '“',
    "'",
    '--',
    '&',
    '@lockstep',
    '/lxd',
    'r1',
    '\u200b',
    '\u0007',
  );
  const lines = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 300 }),
    fc.array(words).map((all) => all.join(' ')),
    fc.array(words).map((all) => all.join('')),
  );

  test('is either parsed or refused with a code, a message and a next step, and never throws', () => {
    fc.assert(
      fc.property(lines, (line) => {
        const parsed = parseLine(line, COMMANDS, CLUSTERS);
        if (parsed.ok) {
          expect(Object.keys(parsed.value.values).sort()).toEqual(Object.keys(parsed.value.command.params).sort());
        } else {
          expect(parsed.error.text).not.toBe('');
          expect(richTextToString(parsed.error.next)).not.toBe('');
        }
      }),
      { numRuns: 2000 },
    );
  });
});

describe('a command phrased as a question', () => {
  test.each([
    ['approve?', 'approve'],
    ['approve r4k2x9a?', 'approve r4k2x9a'],
    ['@Lockstep approve？', 'approve'],
    ['¿approve?', 'approve'],
    ['approve? --break-glass "is it down?"', 'approve --break-glass "is it down?"'],
    ['abort?', 'abort'],
    ['reject?', 'reject'],
    ['reject ?', 'reject'],
    ['reject prod?', 'reject prod'],
    ['resume? retry', 'resume retry'],
    ['incident resolve i4k2x9a?', 'incident resolve i4k2x9a'],
  ])('refuses %s and suggests the command without the question mark', (line, command) => {
    const problem = refuse(line);
    expect([problem.code, richTextToString(problem.next)]).toEqual(['bad-argument', command]);
  });

  test.each([
    'status?',
    'runs?',
    'reject r4k2x9a why not tonight?',
    'incident note down?',
    'approve --break-glass "why?"',
  ])('accepts %s because the question mark does not apply to a decision', (line) => {
    expect(read(line).name).toBe(/^[a-z]+/.exec(line)[0]);
  });
});
