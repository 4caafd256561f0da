/**
 * Partitions of real members, judged by database writes. `npm run partitions` plays any seed.
 *
 * @covers src/domain/diagnosis/cluster-view.ts src/domain/diagnosis/database src/domain/maintenance/predict-stop.ts
 * @covers src/lxd/member/probe/connectivity.sh src/planner/remediation/disruptive-steps.ts
 */
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { CLI } from '../../support/runner/build.ts';
import { COLD_BUILD_MS, type Lab, prepareRealMembers, startLab } from '../../tools/lab/lab.ts';
import { judge } from '../../tools/partitions/judge.ts';
import { startLabTestbed } from '../../tools/partitions/lab-testbed.ts';
import { REGRESSIONS } from '../../tools/partitions/story.ts';

let lab: Lab;

beforeAll(prepareRealMembers, COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'snap' });
});
beforeEach(() => lab.reset());
afterAll(() => lab?.down());

async function startTestbed() {
  const bed = await startLabTestbed(lab, LAB_PACKAGINGS.snap, CLI);
  onTestFinished(() => bed.close());
  return bed;
}

test.for(REGRESSIONS)('the rules hold for $name', { timeout: 600_000 }, async (story) => {
  const { violations, transcript, reached } = await judge(await startTestbed(), story);
  expect(violations, transcript.join('\n')).toEqual([]);
  expect(reached).toContain('all-clear');
});
