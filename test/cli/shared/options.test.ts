/** Command-line options. A misspelled, incomplete or unexpected option is refused with the usage line. */
import { describe, expect, test } from 'vitest';
import { parseOptions, parseOptionsOnly } from '../../../src/cli/shared/options.ts';

const TYPES = { data: 'string', json: 'boolean' } as const;
const USAGE = 'lockstep demo [--data DIR] [--json]';

describe('command-line options', () => {
  test('are parsed, and omitted options default to undefined or false', () => {
    expect(parseOptions(['--data', 'd', 'word'], TYPES, USAGE)).toEqual({
      ok: true,
      value: { values: { data: 'd', json: false }, rest: ['word'] },
    });
    expect(parseOptionsOnly([], TYPES, USAGE)).toEqual({ ok: true, value: { data: undefined, json: false } });
  });

  test('are refused if one is repeated, unless an alias may have set it', () => {
    const types = { data: 'string', at: 'string' } as const;
    expect(parseOptionsOnly(['--data', 'a', '--data', 'b'], types, USAGE)).toMatchObject({ value: { data: 'b' } });
    expect(parseOptionsOnly(['--at', '02:00', '--at', '03:00'], types, USAGE)).toMatchObject({
      error: { text: '--at was given more than once.' },
    });
  });

  test.each([
    [['--dta', 'x'], 'unknown-option', 'Did you mean --data?'],
    [['-data', 'x'], 'unknown-option', 'Unknown option "-data". Did you mean --data?'],
    [['—data', 'x'], 'unknown-option', 'Unknown option "—data". Did you mean --data?'],
    [['‑‑data=x'], 'unknown-option', 'Did you mean --data?'],
    [['--data'], 'bad-argument', '--data requires a value.'],
    [['--data', '--json'], 'bad-argument', '--data requires a value.'],
    [['--json=yes'], 'bad-argument', '--json does not take a value.'],
    [['word'], 'bad-argument', 'Unexpected argument "word" for "demo".'],
  ])('are refused for %j', (args, code, text) => {
    const parsed = parseOptionsOnly(args, TYPES, USAGE);
    expect(parsed).toMatchObject({ ok: false, error: { code, next: USAGE } });
    expect(parsed.ok ? '' : parsed.error.text).toContain(text);
  });
});
