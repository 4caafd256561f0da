/**
 * Runs each disaster operation from the request to its verified end, from the built console against simulated members.
 *
 * @covers src/procedures/recover-quorum src/procedures/remove src/procedures/renew-certificate src/procedures/resync
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { getSeriesBuilds } from '../../../src/simulator/builds.ts';
import { requireMember } from '../../../src/simulator/model/world.ts';
import { createScenarioActions } from '../../../src/simulator/scenario-actions.ts';
import { requireLastData } from '../../support/lab/console.ts';
import { CERTIFICATE_REPAIR, RENEWAL_AFTER_EXPIRY, RENEWAL_IN_TIME } from '../../support/e2e/disasters.ts';
import { RECOVERY_OF_FIVE, RECOVERY_OF_THREE, REMOVAL, RESYNC } from '../../support/e2e/disasters.ts';
import {
  countImpacts,
  expectMembers,
  expectRunState,
  listInstancePids,
  listProblems,
} from '../../support/e2e/disasters.ts';
import { requestRun, resolveDisaster, typeAs } from '../../support/e2e/disasters.ts';
import { openSimulatedConsole, type SimulatedConsole } from '../../support/e2e/simulated-console.ts';

/** A command that gives members up is named in the instructions, but is never the step's own command or button. */
async function expectLastResort(cluster: SimulatedConsole, request: string): Promise<void> {
  const { remediation } = requireLastData(await typeAs(cluster, 'alice', 'status'), 'status');
  expect(remediation.map(({ instructions }) => instructions).join('\n')).toContain(request);
  expect(remediation.map(({ lockstep }) => lockstep)).not.toContain(request);
}

describe.skipIf(process.platform !== 'linux')('on the simulator', () => {
  // The kill tests in test/tools/matrix run the same operations, each in the other access mode.
  test.each([
    { access: 'shell', ...RESYNC },
    { access: 'restricted', ...RENEWAL_IN_TIME },
    { access: 'shell', ...RENEWAL_AFTER_EXPIRY },
    { access: 'restricted', ...CERTIFICATE_REPAIR },
  ] as const)('$scenario is resolved in $access mode', async ({ access, ...disaster }) => {
    const cluster = await openSimulatedConsole(access, disaster.scenario);
    const { remediation } = requireLastData(await typeAs(cluster, 'alice', 'status'), 'status');
    expect(remediation.map(({ lockstep }) => lockstep)).toContain(disaster.request);
    await resolveDisaster(cluster, disaster);
    expect(await listProblems(cluster)).toEqual([]);
  });

  test('resync of the member with raft id 1 founds no new database', async () => {
    const cluster = await openSimulatedConsole('restricted', 'healthy');
    const actions = createScenarioActions(cluster.world, getSeriesBuilds('5.21', 'plain'));
    actions.whileStopped('m1', () => actions.truncateSegment('m1'));
    await expect.poll(() => actions.member('m1').unit.restarts, { timeout: 60_000 }).toBeGreaterThan(3);
    await resolveDisaster(cluster, { ...RESYNC, request: 'resync rehearsal m1', expectResolved: () => undefined });
    expect(countImpacts(cluster, 'database-founded')).toEqual([0, 0, 0]);
    expectMembers(cluster, ['m1', 'm2', 'm3']);
  });

  test('remove needs the name of the dead member, and leaves only its entry in clusters.yaml', async () => {
    const cluster = await openSimulatedConsole('shell', REMOVAL.scenario);
    await expectLastResort(cluster, REMOVAL.request);
    const run = await requestRun(cluster, REMOVAL);
    const refusal = requireLastData(await typeAs(cluster, 'bob', 'approve'), 'refusal');
    expect(refusal.reasons).toMatchObject([{ code: 'confirm-dead' }]);
    expectRunState(await typeAs(cluster, 'bob', REMOVAL.approval), 'succeeded');
    run.expectResolved();
    expect(await listProblems(cluster)).toContain('warning stale-entry m3');
    expect(requireLastData(await typeAs(cluster, 'alice', 'restart rehearsal m1'), 'plan').run).not.toBeNull();
  });

  test('remove moves and starts a virtual machine on shared storage', async () => {
    const cluster = await openSimulatedConsole('restricted', REMOVAL.scenario);
    const [web3] = requireMember(cluster.world.state, 'm3').instances;
    Object.assign(web3, { kind: 'virtual-machine' });
    await resolveDisaster(cluster, REMOVAL);
  });

  test('the survivor with the newest log is recovered, and the other gets a copy', async () => {
    const cluster = await openSimulatedConsole('restricted', RECOVERY_OF_FIVE.scenario);
    await expectLastResort(cluster, RECOVERY_OF_FIVE.request);
    await resolveDisaster(cluster, RECOVERY_OF_FIVE);
  });

  test('after a quorum recovery, both dead members are removed and the survivor is healthy', async () => {
    const cluster = await openSimulatedConsole('restricted', RECOVERY_OF_THREE.scenario);
    await resolveDisaster(cluster, RECOVERY_OF_THREE);
    for (const member of ['m2', 'm3']) {
      await expectLastResort(cluster, `remove rehearsal ${member}`);
      await typeAs(cluster, 'alice', `remove rehearsal ${member}`);
      expectRunState(await typeAs(cluster, 'bob', `approve --confirm-dead ${member}`), 'succeeded');
    }
    expectMembers(cluster, ['m1']);
    expect([...listInstancePids(cluster, ['m1']).keys()]).toEqual(['web1', 'db1', 'web3']);
    writeFileSync(cluster.config, readFileSync(cluster.config, 'utf8').replaceAll(/.*\{name: m[23],.*\n/g, ''));
    expect(await listProblems(cluster)).toEqual([]);
  });
});
