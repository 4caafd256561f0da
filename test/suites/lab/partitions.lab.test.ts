/**
 * Partitions of real members, judged by database writes. `npm run partitions` plays any seed.
 *
 * @covers src/domain/diagnosis/shared/cluster-view.ts src/domain/maintenance/predict-stop.ts
 * @covers src/domain/diagnosis/rules/quorum.ts src/domain/diagnosis/rules/database.ts
 * @covers src/domain/diagnosis/rules/links.ts src/domain/diagnosis/rules/certificates.ts src/domain/diagnosis/shared/voters.ts
 * @covers src/lxd/member/probe/connectivity.sh src/advice/disruptive-steps.ts
 */
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { expectClusterRecovered } from '../../support/lab/assertions.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { CLI } from '../../support/runner/build.ts';
import { COLD_BUILD_MS, type Lab, prepareRealMembers, startLab } from '../../tools/lab/lab.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';
import { judge } from '../../tools/partitions/judge.ts';
import { startLabTestbed } from '../../tools/partitions/lab-testbed.ts';
import { listCutLinks, REGRESSIONS } from '../../tools/partitions/story.ts';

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

test.for(REGRESSIONS.map((story) => [story.name, story]))('%s', { timeout: 600_000 }, async ([, story]) => {
  const { violations, transcript, reached } = await judge(await startTestbed(), story);
  expect(violations, transcript.join('\n')).toEqual([]);
  expect(reached).toContain('all-clear');
});

test('the founding downgrade is recovered although a member is cut off meanwhile', { timeout: 600_000 }, async () => {
  const bed = await startTestbed();
  const readPids = () => Promise.all(lab.members.map(({ name }) => bed.readInstancePids(name)));
  const pids = await readPids();
  await reachScenario(lab, 'downgraded-all');
  await bed.setCuts(listCutLinks({ kind: 'drop', from: ['m3'], to: ['m1', 'm2'], isMutual: true }));

  const status = await bed.ask('alice', 'status lab', 'status');
  expect(status.findings.map(({ kind, members }) => `${kind} ${members}`)).toEqual(
    expect.arrayContaining(['stale-counter m1,m2,m3', 'peer-unreachable m3']),
  );
  const plan = await bed.ask('alice', 'recover lab', 'plan');
  expect(plan).toMatchObject({ kind: 'plan' });
  await bed.ask('bob', `approve ${plan.run} --no-wait`, 'run');
  await lab.waitUntil('m1 and m2 take writes', async () =>
    ['m1', 'm2'].every((name) => bed.writes.findLast(({ member }) => member === name).isOk),
  );

  await bed.setCuts([]);
  const readState = async () => (await bed.ask('alice', 'runs lab', 'runs')).runs[0].state;
  await lab.waitUntil('the run has ended', async () => (await readState()) !== 'running', 300);
  expect(await readState()).toBe('succeeded');
  await expectClusterRecovered(lab, 313);
  expect(await readPids()).toEqual(pids);
});
