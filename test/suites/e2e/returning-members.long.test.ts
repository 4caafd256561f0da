/**
 * Members that were declared dead return before, during and after a run. Either the run stops before it has changed
 * the database, or the second cluster is a critical finding.
 *
 * @covers src/procedures/recover-quorum src/procedures/remove
 * @covers src/domain/diagnosis/rules/quorum.ts src/domain/diagnosis/rules/database.ts
 * @covers src/domain/diagnosis/rules/links.ts src/domain/diagnosis/rules/certificates.ts src/domain/diagnosis/shared/voters.ts
 */
import { afterEach, describe, expect, test } from 'vitest';
import { powerOn } from '../../../src/simulator/model/reboot.ts';
import { listNodeRows } from '../../../src/simulator/model/tables.ts';
import { requireMember } from '../../../src/simulator/model/world.ts';
import { killConsoles, requireLastData } from '../../support/lab/console.ts';
import { countImpacts, expectBackups, expectRunState, holdAt, listProblems } from '../../support/e2e/disasters.ts';
import { RECOVERY_OF_THREE, REMOVAL, requestRun, resolveDisaster, typeAs } from '../../support/e2e/disasters.ts';
import { openSimulatedConsole, type SimulatedConsole } from '../../support/e2e/simulated-console.ts';

const WAIT = { timeout: 60_000 };

/** Starts the hosts at the same moment, and waits until their daemons are ready. */
async function bringBack({ world }: SimulatedConsole, ...names: readonly string[]): Promise<void> {
  const members = names.map((name) => requireMember(world.state, name));
  for (const member of members) powerOn(world, member);
  await expect.poll(() => members.every(({ daemon }) => daemon?.phase === 'serving'), WAIT).toBe(true);
}

afterEach(killConsoles);

describe.skipIf(process.platform !== 'linux')('a quorum recovery', () => {
  const { scenario, request, approval } = RECOVERY_OF_THREE;

  test('does not start if a dead member returns before the approval', async () => {
    const cluster = await openSimulatedConsole('shell', scenario);
    await requestRun(cluster, RECOVERY_OF_THREE);
    const { pid } = requireMember(cluster.world.state, 'm1').daemon!;
    await bringBack(cluster, 'm2');
    expectRunState(await typeAs(cluster, 'bob', approval), 'stale');
    expect(requireMember(cluster.world.state, 'm1').daemon?.pid).toBe(pid);
    expect(requireLastData(await typeAs(cluster, 'alice', request), 'refusal').reasons).not.toEqual([]);
  });

  test.each([
    { step: 'back-up', rewrites: 0 },
    { step: 'rewrite-raft', rewrites: 1 },
  ])('pauses with the survivor stopped if the old majority returns after $step', async ({ step, rewrites }) => {
    const cluster = await openSimulatedConsole('restricted', scenario);
    const run = await requestRun(cluster, RECOVERY_OF_THREE);
    const held = await holdAt(cluster, { failpoint: 'after-outcome', step }, approval);
    await bringBack(cluster, 'm2', 'm3');
    expectRunState(await held.release(), 'paused');
    expect(countImpacts(cluster, 'raft-reconfigured')).toEqual([rewrites, 0, 0]);
    expect(cluster.world.state).toMatchObject({ connected: ['m2', 'm3'], splits: [] });
    expect(requireMember(cluster.world.state, 'm1').daemon).toBeNull();
    expectBackups(cluster, run.id, ['m1']);
    expectRunState(await typeAs(cluster, 'alice', `abort ${run.id}`), 'aborted');
    const { remediation } = requireLastData(await typeAs(cluster, 'alice', 'status'), 'status');
    expect(remediation[0]).toMatchObject({
      action: rewrites === 0 ? 'start-daemon' : 'restore-backup',
      members: ['m1'],
    });
  });

  test('does not succeed if the old majority returns after the survivor was started', async () => {
    const cluster = await openSimulatedConsole('shell', scenario);
    await requestRun(cluster, RECOVERY_OF_THREE);
    const held = await holdAt(cluster, { failpoint: 'before-verify' }, approval);
    await bringBack(cluster, 'm2', 'm3');
    expectRunState(await held.release(), 'paused');
    expect(await listProblems(cluster)).toContain('critical dead-member-running m2 m3');
  });

  test('is followed by critical findings if the old majority returns later', async () => {
    const cluster = await openSimulatedConsole('restricted', scenario);
    await resolveDisaster(cluster, RECOVERY_OF_THREE);
    await bringBack(cluster, 'm2', 'm3');
    expect(cluster.world.state.splits).toMatchObject([{ connected: ['m2', 'm3'] }]);
    expect(await listProblems(cluster)).toEqual(
      expect.arrayContaining(['critical dead-member-running m2 m3', 'critical cluster-split m1 m2 m3']),
    );
    expect(requireLastData(await typeAs(cluster, 'alice', 'remove rehearsal m2'), 'refusal').reasons).not.toEqual([]);
  });
});

describe.skipIf(process.platform !== 'linux')('a removal', () => {
  test('pauses before it moves or deletes anything if the member returns', async () => {
    const cluster = await openSimulatedConsole('restricted', REMOVAL.scenario);
    await requestRun(cluster, REMOVAL);
    const held = await holdAt(cluster, { failpoint: 'after-intent', step: 'rescue-instances' }, REMOVAL.approval);
    await bringBack(cluster, 'm3');
    expectRunState(await held.release(), 'paused');
    const { state } = cluster.world;
    expect(listNodeRows(state.database)).toHaveLength(3);
    expect(requireMember(state, 'm3').instances.map(({ name }) => name)).toEqual(['web3', 'db3']);
  });

  test('is followed by a critical finding if the member returns later', async () => {
    const cluster = await openSimulatedConsole('restricted', REMOVAL.scenario);
    await resolveDisaster(cluster, REMOVAL);
    powerOn(cluster.world, requireMember(cluster.world.state, 'm3'));
    expect(await listProblems(cluster)).toContain('critical dead-member-running m3');
  });
});
