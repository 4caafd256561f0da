/**
 * Recoveries through the console on real daemons, including the approval rules and the side effects that must not
 * occur. Reported results are verified by reading database rows, processes and files on the members.
 *
 * @covers commands/recover.ts src/lxd/*healing* src/lxd/*patch* src/advice src/planner src/procedures/recover
 * @covers src/procedures/shared
 */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { REPAIRS } from '../../support/contract/cluster-expected.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { allDaemonsReady, readHealingThreshold, readNodeRows, waitForHeartbeats } from '../../tools/lab/state.ts';
import { expectClusterRecovered, expectHealthyStatus, expectSucceeded } from '../../support/lab/assertions.ts';
import {
  cleanUpTest,
  readImpact,
  readWorkloadPids,
  newDirectory,
  writeConfig,
  listLockstepFiles,
} from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  listData,
  type DataOf,
  formatConsoleResult,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { reachAndDiagnose } from '../../support/lab/diagnosis.ts';
import { electSilentLeader, resumeAfterSilentLeader } from '../../support/lab/silent-leader.ts';
import { DATABASE } from '../../tools/lab/machines.ts';

const ALL = ['m1', 'm2', 'm3'];

let lab: Lab;
let data: string;

beforeAll(async () => {
  lab = await startLab();
});

beforeEach(() => {
  data = newDirectory();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

/** Runs one Lockstep process on this test's data directory. */
function runAs(as: string, ...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config: lab.configPath, data, as, commands });
}

function lastRun(end: ConsoleResult): DataOf<'run'> {
  return requireLastData(end, 'run');
}

describe('after all members were downgraded', () => {
  test('recovers a cluster whose cluster.https_address has no port, and then allows a member to stop', async () => {
    await lab.scenario('downgraded-all');
    // LXD accepts a change of this setting only before the member joins. Each start of the daemon reads it again.
    const removePort = "UPDATE config SET value = replace(value, ':8443', '') WHERE key LIKE '%.https_address'";
    for (const member of ALL) {
      const edit = await lab.sh(member, `sqlite3 -cmd '.timeout 10000' ${DATABASE}/local.db "${removePort}"`);
      expect(edit.code).toBe(0);
    }
    expect(requireLastData(await runAs('alice', 'recover lab'), 'plan').strategy).toBe('patch-in-place');
    expect(lastRun(await runAs('bob', 'approve')).state).toBe('succeeded');
    expect((await lab.sh('m1', 'lxc config get cluster.https_address')).stdout).toMatch(/^[\d.]+\n$/);
    expect(requireLastData(await runAs('alice', 'restart lab m2'), 'plan').run).toEqual(expect.any(String));
  });

  test('patches in place without affecting instances when the request and the approval come from separate processes', async () => {
    await reachAndDiagnose(lab, 'downgraded-all');
    const pids = await readWorkloadPids(lab);
    const requested = await runAs('alice', 'recover lab --reason "after the downgrade"');
    const plan = requireLastData(requested, 'plan');
    expect(plan).toMatchObject({ strategy: 'patch-in-place', recommended: true });
    expect(requested.code).toBe(0);

    const own = await runAs('alice', `approve ${plan.run ?? ''}`);
    expect(requireLastData(own, 'refusal').reasons.map(({ code }) => code)).toContain('own-approval');
    expect(own.code).toBe(0);
    expect(listData(own, 'run')).toEqual([]);
    expect(await listLockstepFiles(lab)).toEqual([]);

    const ended = await runAs('bob', 'approve', 'status lab');
    expect(lastRun(ended), formatConsoleResult(ended)).toMatchObject({ run: plan.run, state: 'succeeded' });
    expect(lastRun(ended).steps.every(({ state }) => state === 'done')).toBe(true);
    expect(ended.code).toBe(0);
    expectHealthyStatus(ended);
    await expectClusterRecovered(lab, 313);
    expect(await readWorkloadPids(lab)).toEqual(pids);
    expect(await readImpact(lab)).toEqual([]);
  });

  test('pauses if the new leader sends no heartbeats, names it, and succeeds after the advised restart', async () => {
    await lab.scenario('downgraded-all');
    const options = { config: lab.configPath, data, as: 'alice' };
    const commands = ['recover lab', '/as bob', 'approve'];
    const held = await holdConsole({ ...options, commands }, { failpoint: 'before-verify' });
    await electSilentLeader(lab);
    const paused = await held.release();
    expect(lastRun(paused).state).toBe('paused');

    expectSucceeded(await resumeAfterSilentLeader(lab, paused, options));
    await waitForHeartbeats(lab, ALL);
    expect(await readImpact(lab)).toEqual([]);
  });

  test('refuses self-approval by an approver, and marks the plan as stale after the cluster changes', async () => {
    await lab.scenario('downgraded-all');
    const both = lab.clustersYaml.replace('approvers: [console:bob]', 'approvers: [console:alice, console:bob]');
    const config = await writeConfig(both);
    const commands = ['recover lab', 'approve', 'runs'];
    const own = await runConsole({ config, data, as: 'alice', commands });
    expect(requireLastData(own, 'refusal').reasons.map(({ code }) => code)).toEqual(['own-approval']);
    expect(requireLastData(own, 'runs').runs.map(({ state }) => state)).toEqual(['awaiting-approval']);
    expect(own.code).toBe(0);

    await lab.refresh(ALL, '502');
    await lab.waitUntil('all members are online on 502 again', () => allDaemonsReady(lab, ALL));
    const ended = await runConsole({ config, data, as: 'bob', commands: ['approve'] });
    expect(lastRun(ended)).toMatchObject({ state: 'stale' });
    expect(lastRun(ended).steps.every(({ state }) => state === 'pending')).toBe(true);
    expect(ended.code).toBe(1);
    // The lock file existed during the probe and was removed. Its directory remains.
    expect(await listLockstepFiles(lab)).toEqual(ALL.map((name) => `${name} /var/snap/lxd/common/lockstep`));
    for (const name of ALL) expect(await lab.must(name, 'ls -A /var/snap/lxd/common/lockstep')).toBe('');
    expect(await readNodeRows(lab, 'm1')).toEqual(ALL.map((name) => ({ name, schema: 60, extensions: 318 })));
  });
});

test('disables healing in the patch file and restores the setting after verification', async () => {
  await reachAndDiagnose(lab, 'healing-on');
  const ended = await runAs('alice', 'recover lab', '/as bob', 'approve', 'status lab');
  expect(requireLastData(ended, 'plan').steps.map(({ id }) => id)).toContain('6-healing-back');
  expect(lastRun(ended), formatConsoleResult(ended)).toMatchObject({ strategy: 'patch-in-place', state: 'succeeded' });
  expectHealthyStatus(ended);
  await expectClusterRecovered(lab, 313);
  expect(await readHealingThreshold(lab, 'm2')).toBe('300');
});

test('patches and starts all members together when all are stopped', async () => {
  await reachAndDiagnose(lab, 'stopped-all');
  const ended = await runAs('alice', 'recover lab', '/as bob', 'approve', 'status lab');
  expect(requireLastData(ended, 'plan')).toMatchObject({ strategy: 'stop-patch-start', recommended: true });
  expect(lastRun(ended), formatConsoleResult(ended)).toMatchObject({ state: 'succeeded' });
  expect(ended.code).toBe(0);
  expectHealthyStatus(ended);
  await expectClusterRecovered(lab, 313);
  expect(await readImpact(lab)).toEqual([]);
});

/** `restricted.lab.test.ts` has the other repairs through an online member. */
const ONLINE_REPAIRS = REPAIRS.filter(({ scenario }) => scenario === 'upgrade-waiting');

describe('while at least one member is online', () => {
  test.each(ONLINE_REPAIRS)(
    '$scenario: $strategy $line restores the cluster without affecting instances',
    async (repair) => {
      await reachAndDiagnose(lab, repair.scenario);
      const pids = await readWorkloadPids(lab);
      // The contract names the previous version of the simulated members. The lab's previous version is 5.0.1.
      const line = repair.line.replace('5.21.2', '5.0.1');
      const ended = await runAs('alice', `recover lab ${line}`, '/as bob', 'approve', 'status lab');
      expect(requireLastData(ended, 'plan')).toMatchObject({ strategy: repair.strategy });
      expect(lastRun(ended), formatConsoleResult(ended)).toMatchObject({ state: 'succeeded' });
      expect(ended.code).toBe(0);
      const [first] = requireLastData(ended, 'status').members;
      const extensions = first?.extensions ?? 0;
      expectHealthyStatus(ended, extensions);
      await expectClusterRecovered(lab, extensions);
      expect(await readWorkloadPids(lab)).toEqual(pids);
      // A daemon that ignores its stop request is killed by Lockstep or by the snap's stop script, whichever is first.
      // Only the script records an event.
      const killed = (repair.killed ?? []).map((member) => `${member} daemon-killed`);
      const impact = (await readImpact(lab)).map((event) => event.split(' ').slice(0, 2).join(' '));
      expect(impact.filter((event) => !killed.includes(event))).toEqual([]);
      expect(await readHealingThreshold(lab, 'm1')).toBe('');
      expect(requireLastData(ended, 'plan').steps.some(({ id }) => id === '1-healing-off')).toBe(false);
    },
  );
});
