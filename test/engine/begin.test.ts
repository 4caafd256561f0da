/** An approval holds while its plan does: what a crash loop or a busy host blurs is looked at again, what changed is named. */
import { describe, expect, test } from 'vitest';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { aRig, type Rig, type RigOptions } from '../support/engine.ts';
import { RUN } from '../support/planning.ts';
import { whyOf } from '../support/why.ts';

/** The n-th look from now on, counted from 1, sees what `as` makes of the members; the truth stays as it is. */
function seenAs(rig: Rig, as: (look: number) => void): void {
  const { prober, members } = rig.world;
  const probe = prober.probe;
  let look = 0;
  Object.assign(prober, {
    async probe(): Promise<ClusterObservation> {
      const truth = members.map((member) => ({ ...member }));
      as((look += 1));
      try {
        return await probe();
      } finally {
        for (const [index, member] of members.entries()) Object.assign(member, truth[index]);
      }
    },
  });
}

describe('an approved run starts', () => {
  test('although members look now as if they waited, now as if they crash-looped', async () => {
    const rig = await aRig();
    seenAs(rig, (look) => {
      if (look > 7) return;
      for (const member of rig.world.members) if (member.name === 'm1' || look % 3 !== 0) member.daemon = 'waiting';
    });
    const run = await rig.runner.start(RUN);
    expect(run.state, whyOf(run)).toBe('succeeded');
  });

  test('although a member that is slow gave no facts in the first looks', async () => {
    const rig = await aRig();
    seenAs(rig, (look) => {
      if (look <= 3) rig.world.member('m2').dead = true;
    });
    expect((await rig.runner.start(RUN)).state).toBe('succeeded');
  });

  test('with the members that were approved for the patch, whichever crash-loop now', async () => {
    const rig = await aRig({ prepare: (world) => void (world.member('m1').daemon = 'waiting') });
    rig.world.member('m1').daemon = 'crash-looping';
    expect((await rig.runner.start(RUN)).state).toBe('succeeded');
    expect(rig.world.sent.filter((text) => text.startsWith('write-patch'))).toEqual([
      'write-patch@m2',
      'write-patch@m3',
    ]);
  });
});

describe('it is stale, and says what changed, when', () => {
  test.each<[string, NonNullable<RigOptions['prepare']>, RegExp]>([
    [
      'another LXD was installed',
      (world) => void (world.member('m2').build = '5.21.3'),
      /^LXD on m2 was 5\.21\.2\S* \(revision 30131\) and is 5\.21\.3\S* \(revision 32455\)\. Nothing was changed\./,
    ],
    [
      'somebody let go of the refreshes',
      (world) => void (world.member('m3').held = false),
      /^The refreshing of LXD on m3 was held and is not held\. Nothing was changed\./,
    ],
  ])('%s', async (_name, change, said) => {
    const rig = await aRig();
    change(rig.world);
    const begun = rig.time.clock.nowMs();
    const run = await rig.runner.start(RUN);
    expect([run.state, whyOf(run)]).toEqual(['stale', expect.stringMatching(said)]);
    expect(rig.time.clock.nowMs() - begun).toBeLessThan(10_000);
  });
});

test('a run whose approvals are worth nothing any more does not start, and takes no member', async () => {
  const rig = await aRig();
  const runner = rig.restart({
    checkApprovals: async () => ({
      shortfall: { lapsed: [{ by: 'Bob', why: 'no-approver', cluster: 'prod' }], counting: 0, required: 1 },
      isBreakGlass: false,
    }),
  });
  const run = await runner.start(RUN);
  expect(run.state).toBe('stale');
  expect(whyOf(run)).toMatch(/^Bob is no approver of cluster prod any more.+ Nothing was changed\. Draft it again: /);
  expect(rig.world.sent).toEqual([]);
  expect(rig.markers.asked.filter((text) => text.startsWith('take'))).toEqual([]);
});
