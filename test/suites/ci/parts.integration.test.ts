/** Tests the parts of `.ci/full`: their list in the docs, the report, and continuing after an interruption. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { requirePage, ROOT } from '../docs/pages.ts';
import { listFirstColumnCodes, findTableRows } from '../docs/tables.ts';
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

describe.skipIf(process.platform !== 'linux')('the report', () => {
  const PASS = 'echo tests: 2 passed, 0 failed';

  /** Returns a function that runs the parts a, b and c with these commands and hashes. */
  function openResults() {
    const results = makeTemporaryDirectory();
    onTestFinished(() => results.remove());
    const parts = `set -u; . .ci/lib.sh; . .ci/report.sh; PARTS=(a b c); read_hashes <<< "$HASHES"; export RUNNER=$$
      prepare() { mkdir "$USER_HOME"; export TESTS=$USER_HOME/tests; }
      run_part() { test_stage "$1" 60 on_host "\${!1}"; }
      run_parts $CHOSEN`;
    return (variables) => {
      const env = {
        ...process.env,
        HASHES: 'a s1 t1 due\nb s1 t2 due\nc s1 t3 due',
        CHOSEN: '',
        ...variables,
        RESULTS: results.path,
      };
      const { status, stdout } = spawnSync('bash', ['-c', parts], { cwd: ROOT, encoding: 'utf8', env });
      return { status, stdout, folder: results.path, ran: stdout.match(/(?<=^== )[abc]$/gm) ?? [] };
    };
  }

  test('a run continues with the parts that failed or were interrupted, and shows that one needed a second attempt', () => {
    const run = openResults();
    const first = run({ a: PASS, b: 'echo tests: 1 passed, 1 failed', c: 'kill $RUNNER; exec sleep 60' });
    expect(first).toMatchObject({ status: 1, ran: ['a', 'b', 'c'] });
    expect(first.stdout).toMatch(/^c +s1 +t3 +no result yet$.*^Not passed yet: b c\./ms);

    const second = run({ a: 'false', b: PASS, c: PASS });
    expect(second).toMatchObject({ status: 0, ran: ['b', 'c'] });
    expect(second.stdout.replaceAll(/ in \d+ s/g, '').match(/(?<=^[abc] +s1 +t\d +)\d.*/gm)).toEqual([
      '2 passed, 0 failed',
      '2 passed, 0 failed, at attempt 2',
      '2 passed, 0 failed',
    ]);
    expect(second.stdout).toMatch(/\nAll parts that are due have passed\.\n6 passed, 0 failed\n$/);
  });

  test('only the parts with another source or other tests run again, and those that are named', () => {
    const run = openResults();
    const commands = { a: PASS, b: PASS, c: PASS };
    run(commands);
    expect(run({ ...commands, HASHES: 'a s2 t1 due\nb s1 t2 due\nc s1 t4 due' }).ran).toEqual(['a', 'c']);
    expect(run({ ...commands, CHOSEN: 'b' }).ran).toEqual(['b']);
  });

  test('the results of two machines add up, and a failure on one stays visible', () => {
    const [here, there] = [openResults(), openResults()];
    const own = here({ a: PASS, b: 'false', CHOSEN: 'a b' });
    cpSync(there({ b: PASS, c: PASS, CHOSEN: 'b c' }).folder, own.folder, { recursive: true });
    expect(here({})).toMatchObject({ status: 0, ran: [], stdout: expect.stringMatching(/^b .*at attempt 2$/m) });
  });

  test('a part that is not due runs only on request, and is due once it has failed', () => {
    const run = openResults();
    const variables = { a: PASS, b: PASS, c: 'false', HASHES: 'a s t due\nb s t due\nc s t unchanged' };
    expect(run(variables)).toMatchObject({
      status: 0,
      ran: ['a', 'b'],
      stdout: expect.stringMatching(/^c .*not due$/m),
    });
    expect(run({ ...variables, CHOSEN: 'c' }).stdout).toContain('Not passed yet: c.');
    expect(run(variables)).toMatchObject({ status: 1, ran: ['c'] });
  });

  test('names the ten slowest tests of all parts', () => {
    const record = (numbers) =>
      `for n in ${numbers}; do printf 'passed\\t%s\\tx.test.ts > %s\\n' $n $n; done >> "$TESTS"; ${PASS}`;
    const { stdout } = openResults()({ a: record('$(seq 9)'), b: record('10.2 100'), c: PASS });
    expect(stdout.match(/\d+(?= s {2}x\.test)/g).join()).toBe('100,10,9,8,7,6,5,4,3,2');
  });
});
