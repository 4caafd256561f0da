/**
 * Tests plan revalidation at the start of a run. Transient differences from a crash loop or a busy host cause another
 * probe, and real changes are reported.
 */
import { describe, expect, test } from 'vitest';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import {
  createEngineFixture,
  type EngineFixture,
  type EngineFixtureOptions,
} from '../support/engine/engine-fixture.ts';
import { RUN } from '../support/decisions/planning.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

/**
 * Calls `distort` before each probe with the probe's number, counted from 1. Its changes to the members are visible to
 * that probe only.
 */
function distortProbes(fixture: EngineFixture, distort: (probeNumber: number) => void): void {
  const { prober, members } = fixture.world;
  const probe = prober.probe;
  let probeNumber = 0;
  Object.assign(prober, {
    async probe(): Promise<ClusterObservation> {
      const actual = members.map((member) => ({ ...member }));
      distort((probeNumber += 1));
      try {
        return await probe();
      } finally {
        for (const [index, member] of members.entries()) Object.assign(member, actual[index]);
      }
    },
  });
}

describe('an approved run starts', () => {
  test('even if members appear to alternate between waiting and crash-looping', async () => {
    const fixture = await createEngineFixture();
    distortProbes(fixture, (probeNumber) => {
      if (probeNumber > 7) return;
      for (const member of fixture.world.members)
        if (member.name === 'm1' || probeNumber % 3 !== 0) member.daemon = 'waiting';
    });
    const run = await fixture.runner.start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
  });

  test('even if a slow member does not respond to the first probes', async () => {
    const fixture = await createEngineFixture();
    distortProbes(fixture, (probeNumber) => {
      if (probeNumber <= 3) fixture.world.member('m2').dead = true;
    });
    expect((await fixture.runner.start(RUN)).state).toBe('succeeded');
  });

  test('and patches the approved members, regardless of which members are crash-looping now', async () => {
    const fixture = await createEngineFixture({ prepare: (world) => void (world.member('m1').daemon = 'waiting') });
    fixture.world.member('m1').daemon = 'crash-looping';
    expect((await fixture.runner.start(RUN)).state).toBe('succeeded');
    expect(fixture.world.sent.filter((text) => text.startsWith('write-patch'))).toEqual([
      'write-patch@m2',
      'write-patch@m3',
    ]);
  });
});

describe('a run becomes stale and reports the change when', () => {
  test.each<[string, NonNullable<EngineFixtureOptions['prepare']>, RegExp]>([
    [
      'another LXD version was installed',
      (world) => void (world.member('m2').build = '5.21.3'),
      /^LXD on m2 was 5\.21\.2\S* \(revision 30131\) and is now 5\.21\.3\S* \(revision 32455\)\. Nothing was changed\./,
    ],
    [
      'the refresh hold was released',
      (world) => void (world.member('m3').held = false),
      /refresh of LXD on m3 was held and is no longer held\. Nothing was changed\./,
    ],
  ])('%s', async (_name, change, expected) => {
    const fixture = await createEngineFixture();
    change(fixture.world);
    const startMs = fixture.time.clock.nowMs();
    const run = await fixture.runner.start(RUN);
    expect([run.state, formatExplanation(run)]).toEqual(['stale', expect.stringMatching(expected)]);
    expect(fixture.time.clock.nowMs() - startMs).toBeLessThan(10_000);
  });
});

test('a run whose approvals are no longer valid does not start and locks no member', async () => {
  const fixture = await createEngineFixture();
  const runner = fixture.restart({
    checkApprovals: async () => ({
      shortfall: { lapsed: [{ by: 'Bob', why: 'no-approver', cluster: 'prod' }], counting: 0, required: 1 },
      isBreakGlass: false,
    }),
  });
  const run = await runner.start(RUN);
  expect(run.state).toBe('stale');
  expect(formatExplanation(run)).toMatch(
    /^Bob is no longer an approver of cluster prod.+ Nothing was changed\..*\/lxd recover prod$/,
  );
  expect(fixture.world.sent).toEqual([]);
  expect(fixture.locks.asked.filter((text) => text.startsWith('take'))).toEqual([]);
});
