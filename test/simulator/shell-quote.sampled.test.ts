import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { shellJoin, shellQuote } from '../../src/simulator/host/shell-quote.ts';
import { propertyRuns } from '../support/runner/sampling.ts';

const word = fc.string({ unit: 'binary', maxLength: 60 }).filter((text) => !text.includes('\0') && text.isWellFormed());

/**
 * Returns the arguments that a real shell parses from the line. They are separated by NUL, so that one argument cannot
 * appear as two.
 */
function argumentsSeenBySh(line: string): string[] {
  const { stdout } = spawnSync('sh', ['-c', `printf '%s\\0' ${line}`]);
  return stdout.toString('utf8').split('\0').slice(0, -1);
}

describe('shellQuote', () => {
  test('produces an argument that a real sh reads back byte for byte', () => {
    fc.assert(
      fc.property(word, (text) => {
        expect(argumentsSeenBySh(shellQuote(text))).toEqual([text]);
      }),
      { numRuns: propertyRuns(100) },
    );
  });

  test.each([
    ['', "''"],
    ['plain', "'plain'"],
    ["it's", String.raw`'it'\''s'`],
    ['$(reboot); `id`', "'$(reboot); `id`'"],
  ])('quotes %j', (text, quoted) => {
    expect(shellQuote(text)).toBe(quoted);
  });

  test('rejects a NUL byte', () => {
    expect(() => shellQuote('a\0b')).toThrow('NUL');
  });
});

describe('shellJoin', () => {
  test('produces a command line that a real sh splits into the original arguments', () => {
    fc.assert(
      fc.property(fc.array(word, { minLength: 1, maxLength: 6 }), (argv) => {
        expect(argumentsSeenBySh(shellJoin(argv))).toEqual(argv);
      }),
      { numRuns: propertyRuns(100) },
    );
  });

  test('leaves safe arguments unquoted and quotes the rest', () => {
    expect(shellJoin(['snap', 'refresh', 'lxd', '--revision=502', '', '~', 'a b', '*'])).toBe(
      "snap refresh lxd --revision=502 '' '~' 'a b' '*'",
    );
  });

  test('quotes a first argument that would be parsed as an assignment', () => {
    expect(shellJoin(['A=1', 'true'])).toBe("'A=1' true");
  });

  test('rejects a NUL byte', () => {
    expect(() => shellJoin(['true', '\0'])).toThrow('NUL');
  });
});
