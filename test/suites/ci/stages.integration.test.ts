/** Tests how `.ci/lib.sh` decides whether a stage passed, and that the last 60 lines of output explain a failure. */
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../../support/runner/build.ts';
import { formatFailures } from '../../support/runner/failure-report.ts';

function runStages(stages: string, output = '') {
  const script = `set -u; . .ci/lib.sh; begin; ${stages}`;
  const env = { ...process.env, OUTPUT: output };
  const { status, stdout } = spawnSync('bash', ['-c', script], { cwd: ROOT, encoding: 'utf8', env });
  return { status, lines: stdout.trimEnd().split('\n') };
}

describe.skipIf(process.platform !== 'linux')('a CI stage', () => {
  test.each([
    ['stage a 60 on_host true; test_stage b 60 on_host "echo tests: 3 passed, 0 failed"', 0, '4 passed, 0 failed'],
    ['stage a 60 on_host false || exit; stage b 60 on_host true', 1, '0 passed, 1 failed'],
    ['test_stage a 60 on_host "echo tests: 3 passed, 2 failed, 4 skipped; exit 1"', 1, '3 passed, 2 failed'],
    ['test_stage a 60 on_host "echo tests: 3 passed, 0 failed, 1 skipped"', 1, '3 passed, 1 failed'],
    ['test_stage a 60 on_host "echo tests: 3 passed, 0 failed; exit 1"', 1, '3 passed, 1 failed'],
    ['test_stage a 60 on_host "echo a: 3 passed, 1 failed; echo a: 2 passed, 0 failed"', 1, '5 passed, 1 failed'],
    ['test_stage a 60 on_host "echo no counts"', 1, '0 passed, 1 failed'],
    ['stage a 1 on_host "exec sleep 60"', 1, '0 passed, 1 failed'],
  ])('%s exits with %i and prints "%s"', (stages, status, last) => {
    const result = runStages(stages);
    expect([result.status, result.lines.at(-1)]).toEqual([status, last]);
  });

  test('ends its output with the test name, the assertion and the timeline after a failure, however long they are', () => {
    const many = (word: string) => Array.from({ length: 200 }, (_, index) => `${word} ${index}`);
    const message = [...many('context'), 'expected paused to be succeeded'].join('\n');
    const failures = many('test').map((name) => ({ name, message, where: 'at a.ts:1', timeline: many('entry') }));
    const { lines } = runStages(
      `test_stage smoke 60 on_host 'echo "$OUTPUT"; exit 1'; stage later 60 on_host 'seq 100'`,
      [...many('noise'), formatFailures(failures), 'Ran 1 test file in 1 s.', 'tests: 0 passed, 200 failed'].join('\n'),
    );
    expect(lines.slice(-60)).toEqual(
      expect.arrayContaining([
        '== First failed stage: smoke (200 failed)',
        'FAILED: test 0',
        '  expected paused to be succeeded',
        '  entry 199',
      ]),
    );
  });
});
