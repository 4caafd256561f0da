/**
 * Replays what `lockstep explain --save` reads from real members with read-only access.
 *
 * @covers src/cli/query/save-answers.ts src/domain/common/redact-secrets.ts src/probe
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { expectSameReplay } from '../../support/e2e/saved-answers.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { CLI } from '../../support/runner/build.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';

let lab: Lab;

beforeAll(() => preparePackaging('signed'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'signed' });
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

test("the replay of an outage equals the live result, and a token in a member's log is not in the file", async () => {
  const config = await setUpAccess(lab, 'read-only');
  const token = (await lab.must('m1', 'lxc cluster add m4')).split('\n').at(-1);
  await lab.must('m1', `lxc cluster set m2 user.note=${token}`);
  await reachScenario(lab, 'downgraded-one');
  const line = `time="${new Date().toISOString()}" level=error msg="Planted" err="cannot join with ${token}"`;
  await lab.must('m1', `echo '${line}' >> /var/snap/lxd/common/lxd/logs/lxd.log`);

  const data = newDirectory();
  const file = join(data, 'answers.json');
  const args = [CLI, 'explain', '--json', '--config', config, '--data', data, '--save', file];
  const live = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
  expect(live.health).toBe('critical');
  expectSameReplay(file, live);
  const saved = readFileSync(file, 'utf8');
  expect(saved.includes('cannot join with [redacted]')).toBe(true);
  expect(saved.includes(token.slice(20, 60))).toBe(false);
});
