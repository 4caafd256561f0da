import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseEnvFile } from '../../src/config/env-file.ts';
import { formatConfigProblems } from '../../src/config/problem.ts';
import { goodYaml, load } from './support.ts';

/**
 * Asserts that the input either loads or produces an error, and that each problem is printed as one line without
 * control characters.
 */
function expectLoadsOrFailsCleanly(input: Parameters<typeof load>[0]): void {
  const result = load(input);
  if (result.ok) return;
  expect(result.error.some((problem) => problem.severity === 'error')).toBe(true);
  const text = formatConfigProblems(result.error);
  expect(text.split('\n')).toHaveLength(result.error.length + 1);
  // oxlint-disable-next-line no-control-regex -- the test looks for control characters
  expect(text.replaceAll('\n', '')).not.toMatch(/[\u0000-\u001f\u007f-\u009f]/);
}

/** YAML tokens and configuration keys, so that generated input gets past the first syntax checks. */
const TOKENS = [
  'clusters',
  'prod',
  'members',
  'ssh',
  'roles',
  'name',
  'host',
  'key',
  ':',
  '\n',
  '  ',
  '- ',
  '{',
  '}',
  '[',
  ']',
  '&a',
  '*a',
  '!!x',
  '"',
  "'",
  '|',
  '\t',
  '1',
  'null',
  '<<',
  '? ',
];

describe('arbitrary text', () => {
  test('loads or fails cleanly as clusters.yaml', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 200 }), (yaml) => expectLoadsOrFailsCleanly({ yaml })),
    );
  });

  test('loads or fails cleanly if it consists of YAML tokens', () => {
    const text = fc.array(fc.constantFrom(...TOKENS), { maxLength: 60 }).map((tokens) => tokens.join(''));
    fc.assert(
      fc.property(text, (yaml) => expectLoadsOrFailsCleanly({ yaml })),
      { numRuns: 500 },
    );
  });

  test('loads or fails cleanly in place of one line of a valid file', () => {
    const line = fc.integer({ min: 1, max: 16 });
    fc.assert(
      fc.property(line, fc.string({ maxLength: 40 }), (at, text) =>
        expectLoadsOrFailsCleanly({ yaml: goodYaml({ [at]: text }) }),
      ),
    );
  });

  test('loads or fails cleanly as .env', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 200 }), (dotEnv) => expectLoadsOrFailsCleanly({ dotEnv })),
    );
  });

  test('is read back unchanged from a quoted .env value', () => {
    const value = fc.string({ minLength: 1 }).filter((text) => !/['\r\n]/.test(text));
    fc.assert(
      fc.property(value, (text) => {
        const parsed = parseEnvFile('.env', `A='${text}'\nB=1\n`);
        expect(parsed.problems).toEqual([]);
        expect(parsed.values.get('A')).toBe(text);
        expect(parsed.lines.get('B')).toBe(2);
      }),
    );
  });
});
