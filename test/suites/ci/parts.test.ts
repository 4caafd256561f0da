/** Tests the parts of `.ci/full`: their list in the docs, the pool, the report, and continuing after an interruption. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { requirePage, ROOT } from '../docs/pages.ts';
import { listFirstColumnCodes, findTableRows } from '../docs/tables.ts';
import { listUndrawn, readDraw } from '../../support/runner/pool.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const FULL = join(ROOT, '.ci/full');
const script = readFileSync(FULL, 'utf8');

test('the docs list every CI part', () => {
  const parts = /^PARTS=\((.*)\)$/m.exec(script)?.[1].split(' ');
  expect(listFirstColumnCodes(findTableRows(requirePage('development.md'), 'part'))).toEqual(parts);
});

test('rejects an unknown part before installing anything', () => {
  const { status, stdout, stderr } = spawnSync('bash', [FULL, 'long', 'labs'], { encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toContain('There is no part "labs".');
});

describe('the pool', () => {
  const createTests = (...tags) => Array.from({ length: 21 }, (_, index) => ({ index, tags }));

  function listShares(file, tests) {
    return Array.from({ length: 8 }, (_, offset) => {
      const undrawn = listUndrawn(file, tests, readDraw(`${1234 + offset}/8`));
      return tests.filter((one) => !undrawn.includes(one));
    });
  }

  test.each([
    ['a.lab.test.ts', []],
    ['a.long.test.ts', []],
  ])('consecutive seeds run every test of %s once, in shares of similar size', (file, tags) => {
    const tests = createTests(...tags);
    const shares = listShares(file, tests);
    expect(shares.flat().toSorted((one, other) => one.index - other.index)).toEqual(tests);
    expect(new Set(shares.map(({ length }) => length))).toEqual(new Set([2, 3]));
  });

  test('chained tests are drawn together', () => {
    const sizes = listShares('a.lab.test.ts', createTests('chained')).map(({ length }) => length);
    expect(sizes.filter((size) => size > 0)).toEqual([21]);
  });

  test.each([
    ['a.lab.test.ts', ['always'], '3/8'],
    ['a.test.ts', ['long'], '3/8'],
    ['a.lab.test.ts', [], '3/1'],
    ['a.lab.test.ts', [], ''],
  ])('nothing is left out of %s with the tags %j and the draw "%s"', (file, tags, draw) => {
    expect(listUndrawn(file, createTests(...tags), readDraw(draw))).toEqual([]);
  });
});

describe.skipIf(process.platform !== 'linux')('the report', () => {
  const PASS = 'echo tests: 2 passed, 0 failed';

  /** Returns a function that runs the parts a, b and c with these commands, always on the same commit. */
  function openResults() {
    const results = makeTemporaryDirectory();
    onTestFinished(() => results.remove());
    const parts = `set -u; . .ci/lib.sh; . .ci/report.sh; PARTS=(a b c) SHARE='share 1 of 8'; export RUNNER=$$
      prepare() { mkdir "$USER_HOME"; export TESTS=$USER_HOME/tests; }
      run_part() { test_stage "$1" 60 on_host "\${!1}"; }
      run_parts a b c`;
    return (commands) => {
      const env = { ...process.env, ...commands, RESULTS: results.path };
      const { status, stdout } = spawnSync('bash', ['-c', parts], { cwd: ROOT, encoding: 'utf8', env });
      return { status, stdout, ran: stdout.match(/(?<=^== )[abc]$/gm) ?? [] };
    };
  }

  test('a run continues with the parts that failed or were interrupted, and shows that one needed a second attempt', () => {
    const run = openResults();
    const first = run({ a: PASS, b: 'echo tests: 1 passed, 1 failed', c: 'kill $RUNNER; exec sleep 60' });
    expect(first).toMatchObject({ status: 1, ran: ['a', 'b', 'c'] });
    expect(first.stdout).toMatch(/^c +not finished$.*^Not passed yet: b c\./ms);

    const second = run({ a: 'false', b: PASS, c: PASS });
    expect(second).toMatchObject({ status: 0, ran: ['b', 'c'] });
    expect(second.stdout.match(/(?<=^[abc] +\d+ s {2}).*/gm)).toEqual([
      '2 passed, 0 failed',
      '2 passed, 0 failed, at attempt 2',
      '2 passed, 0 failed',
    ]);
    expect(second.stdout).toMatch(/\nAll parts have passed\.\n6 passed, 0 failed\n$/);
  });

  test('names the ten slowest tests of all parts, and counts what was left in the pool', () => {
    const record = (format, numbers) => `printf '${format}\\n' ${numbers} >> "$TESTS"; ${PASS}`;
    const { stdout } = openResults()({
      a: record('passed\\t%s\\tx.test.ts > fast', '$(seq 9)'),
      b: record('passed\\t%s\\tx.test.ts > slow', '10.2 100'),
      c: record('pool\\t0\\ttest/%s.lab.test.ts > left', 'remove quorum remove'),
    });
    expect(stdout.match(/\d+(?= s {2}x\.test)/g).join()).toBe('100,10,9,8,7,6,5,4,3,2');
    expect(stdout).toContain('Left in the pool: 3 tests: quorum.lab 1, remove.lab 2\n');
  });
});
