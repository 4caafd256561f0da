/** What an earlier process left goes on by itself only while it is still that run's turn. */
import { describe, expect, test } from 'vitest';
import type { Run } from '../../src/domain/run/run.ts';
import { aCluster } from '../support/cluster.ts';
import { aRig, type Rig } from '../support/engine.ts';
import { RUN } from '../support/planning.ts';
import { whyOf } from '../support/why.ts';

const CLOSED = { days: ['sun'], from: '01:00', to: '01:01', timezone: 'UTC' } as const;

/** Killed after every backup, before the patch. */
async function killed(): Promise<Rig> {
  const rig = await aRig();
  await rig.startAndDieAt('after-outcome', 3);
  return rig;
}

async function expectStale(rig: Rig, run: Run | undefined, why: RegExp): Promise<void> {
  expect([run?.state, whyOf(run)]).toEqual(['stale', expect.stringMatching(why)]);
  expect(whyOf(run)).toContain('Done: "Back up the database directory". Not begun: "Write the guarded patch"');
  expect(whyOf(run)).toContain('/lxd recover prod');
  expect(rig.world.sent.filter((text) => text.startsWith('write-patch'))).toEqual([]);
}

test('killed a moment ago, also on a volume that moved to another host: it goes on', async () => {
  const rig = await killed();
  rig.time.advance(60_000);
  expect((await rig.restart().reconcile())[0]?.state).toBe('succeeded');
});

test('outside of the change window it waits for a person, who may then finish it', async () => {
  const rig = await killed();
  const runner = rig.restart({ findCluster: () => ({ ...aCluster(), changeWindow: CLOSED }) });
  const [run] = await runner.reconcile();
  expect([run.state, run.explanation[0].code]).toEqual(['paused', 'outside-window']);
  expect(whyOf(run)).toContain('Done: "Back up the database directory". Not begun: "Write the guarded patch"');
  expect(rig.world.sent).not.toContain('write-patch@m1');
  await runner.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'console:alice' });
  expect((await runner.settled(RUN)).state).toBe('succeeded');
});

describe('a run that has changed nothing ends as stale', () => {
  test('three days later', async () => {
    const rig = await killed();
    rig.time.advance(3 * 86_400_000);
    await expectStale(rig, (await rig.restart().reconcile())[0], /^The run's lease on the members expired at .*Z/);
  });

  test('when the head beside the database says that this is an earlier copy', async () => {
    const rig = await killed();
    const [run] = await rig.restart().reconcile({ code: 'earlier-copy', problem: 'Its head differs.' });
    await expectStale(rig, run, /^This data directory may be an earlier copy\. Its head differs\./);
  });

  test('when the markers are gone: the run ended after the copy was made', async () => {
    const rig = await killed();
    rig.markers.held.clear();
    await expectStale(rig, (await rig.restart().reconcile())[0], /^The marker of this run was gone from m1, m2, m3/);
    // Who has the cluster since is not kept out by a run that only waits.
    expect(rig.markers.held.size).toBe(0);
  });

  test('when a member has the traces of what was never sent as far as the store knows', async () => {
    const rig = await killed();
    rig.world.blindLook = null;
    const [patch] = (await rig.run()).plan.stages[1]!.steps;
    if (patch?.call.kind !== 'write-patch') throw new Error('no patch');
    rig.world.member('m1').wrote = { ...patch.call, at: rig.time.clock.nowMs() };
    const [run] = await rig.restart().reconcile();
    await expectStale(rig, run, /^m1 has the traces of 2-write-patch, .* it is an earlier copy/);
  });
});

test('a check that takes more than two probes says so once', async () => {
  const rig = await killed();
  rig.world.member('m2').facts = { changes: null };
  await rig.restart().reconcile();
  expect(rig.told).toEqual([expect.stringContaining('repeats them for up to 90 s')]);
});
