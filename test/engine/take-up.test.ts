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

async function expectPaused(rig: Rig, run: Run | undefined, why: RegExp): Promise<void> {
  expect([run?.state, whyOf(run)]).toEqual(['paused', expect.stringMatching(why)]);
  expect(whyOf(run)).toContain('Done: "Back up the database directory". Not begun: "Write the guarded patch"');
  expect(whyOf(run)).toContain(`/lxd resume ${RUN} retry`);
  expect(rig.world.sent.filter((text) => text.startsWith('write-patch'))).toEqual([]);
}

test('killed a moment ago, also on a volume that moved to another host: it goes on', async () => {
  const rig = await killed();
  rig.time.advance(60_000);
  expect((await rig.restart().reconcile())[0]?.state).toBe('succeeded');
});

describe('it waits for a person', () => {
  test('three days later', async () => {
    const rig = await killed();
    rig.time.advance(3 * 86_400_000);
    await expectPaused(rig, (await rig.restart().reconcile())[0], /^Lockstep was down for too long: .* until .*Z/);
  });

  test('outside of the change window', async () => {
    const rig = await killed();
    const cluster = { ...aCluster(), changeWindow: CLOSED };
    const [run] = await rig.restart({ findCluster: () => cluster }).reconcile();
    await expectPaused(rig, run, /^Cluster prod may only be changed/);
  });

  test('when the head beside the database says that this is an earlier copy', async () => {
    const rig = await killed();
    const [run] = await rig.restart().reconcile({ code: 'earlier-copy', problem: 'Its head differs.' });
    await expectPaused(rig, run, /^This data directory may be an earlier copy\. Its head differs\./);
  });

  test('when the markers are gone: the run ended after the copy was made', async () => {
    const rig = await killed();
    rig.markers.held.clear();
    await expectPaused(rig, (await rig.restart().reconcile())[0], /^The marker of this run was gone from m1, m2, m3/);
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
    await expectPaused(rig, run, /^m1 has the traces of 2-write-patch, .* it is an earlier copy/);
  });
});
