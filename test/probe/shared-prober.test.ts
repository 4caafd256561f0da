import { describe, expect, test } from 'vitest';
import type { ClusterObservation, MemberObservation } from '../../src/domain/observation/observation.ts';
import { getLastStepTime } from '../../src/domain/run/run.ts';
import type { ProbeOptions, Prober } from '../../src/probe/prober.ts';
import { createSharedProber } from '../../src/probe/shared-prober.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';

const CLUSTER = aCluster();
const OBSERVATION = buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) });

interface PendingProbe {
  readonly options: ProbeOptions;
  readonly end: () => void;
}

function setUp() {
  const asked: PendingProbe[] = [];
  const world = { now: 1_000_000, runSince: null as number | null };
  const prober: Prober = {
    probe: (_cluster, options = {}) =>
      new Promise<ClusterObservation>((resolve) => {
        const startedAt = world.now;
        asked.push({ options, end: () => resolve({ ...OBSERVATION, startedAt, endedAt: world.now }) });
      }),
  };
  const shared = createSharedProber({
    prober,
    clock: { nowMs: () => world.now },
    loadRunChangeTime: () => world.runSince,
  });
  return { asked, world, shared };
}

/** Lets all pending work run that does not depend on a member's response. */
const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('shared probes for user requests', () => {
  test('serves concurrent callers with one probe and notifies each of every member', async () => {
    const { asked, shared } = setUp();
    const notified: MemberObservation[][] = [[], []];
    const first = shared.probe(CLUSTER, { onMember: (member) => notified[0]!.push(member) });
    await settle();
    asked[0]!.options.onMember?.(OBSERVATION.members[0]!);
    const others = Array.from({ length: 1299 }, (_, index) =>
      shared.probe(CLUSTER, index === 0 ? { onMember: (member) => notified[1]!.push(member) } : {}),
    );
    await settle();
    asked[0]!.options.onMember?.(OBSERVATION.members[1]!);
    asked[0]!.end();
    const results = new Set(await Promise.all([first, ...others]));
    expect([asked.length, results.size]).toEqual([1, 1]);
    expect(notified).toEqual([OBSERVATION.members.slice(0, 2), OBSERVATION.members.slice(0, 2)]);
    expect(asked[0]!.options.yields).toBe(true);
  });

  test("serves earlier and later callers with a run's probe, which itself never waits", async () => {
    const { asked, shared } = setUp();
    const earlier = shared.probe(CLUSTER);
    await settle();
    const later = [shared.forRuns.probe(CLUSTER, { timeoutMs: 120_000 }), shared.probe(CLUSTER)];
    await settle();
    expect(asked.map(({ options }) => options.yields)).toEqual([true, undefined]);
    asked[1].end();
    expect(new Set(await Promise.all([earlier, ...later])).size).toBe(1);
  });

  test("serves no caller with a run's probe that leaves out members", async () => {
    const { asked, shared } = setUp();
    const earlier = shared.probe(CLUSTER);
    await settle();
    const ofRun = shared.forRuns.probe({ ...CLUSTER, members: CLUSTER.members.slice(0, 1) }, { timeoutMs: 120_000 });
    const later = shared.probe(CLUSTER);
    asked[1].end();
    const partial = await ofRun;
    asked[0].end();
    expect((await Promise.all([earlier, later])).map((seen) => seen === partial)).toEqual([false, false]);
  });

  test('does not share a probe without link tests with a caller that needs them', async () => {
    const { asked, shared } = setUp();
    const probes = [shared.probe(CLUSTER, { skipsLinkTests: true }), shared.probe(CLUSTER)];
    await settle();
    asked[0].end();
    await settle();
    asked[1].end();
    await Promise.all(probes);
    expect(asked.map(({ options }) => options.skipsLinkTests)).toEqual([true, false]);
  });

  test('starts a new probe after the previous one finishes, and one per cluster', async () => {
    const { asked, shared } = setUp();
    const other = { ...CLUSTER, name: 'other' as never };
    const both = [shared.probe(CLUSTER), shared.probe(other)];
    await settle();
    expect(asked).toHaveLength(2);
    for (const { end } of asked) end();
    await Promise.all(both);
    const next = shared.probe(CLUSTER);
    await settle();
    asked[2]!.end();
    await next;
    expect(asked).toHaveLength(3);
  });

  test('queues a probe with a longer timeout behind one with a shorter timeout instead of sharing it', async () => {
    const { asked, shared } = setUp();
    const shortProbe = shared.probe(CLUSTER);
    const longProbe = shared.probe(CLUSTER, { timeoutMs: 120_000 });
    await settle();
    expect(asked).toHaveLength(1);
    asked[0]!.end();
    await shortProbe;
    await settle();
    expect(asked[1]!.options.timeoutMs).toBe(120_000);
    asked[1]!.end();
    await longProbe;
  });

  test('reuses a snapshot for 15 s during a run if no step has begun or ended since', async () => {
    const { asked, world, shared } = setUp();
    const probeOnce = async (): Promise<ClusterObservation> => {
      const pending = shared.probe(CLUSTER);
      await settle();
      asked.at(-1)?.end();
      return pending;
    };
    const before = await probeOnce();
    world.now += 1000;
    world.runSince = world.now;
    const during = await probeOnce();
    world.now += 15_000;
    expect([await probeOnce(), asked.length]).toEqual([during, 2]);
    expect(during).not.toBe(before);
    world.now += 1;
    expect(await probeOnce()).not.toBe(during);
    world.runSince = null;
    await probeOnce();
    expect(asked).toHaveLength(4);
  });

  test('does not reuse a snapshot from before the last step began or ended', async () => {
    const { asked, world, shared } = setUp();
    const run = { startedAt: world.now, steps: [{ startedAt: world.now, endedAt: null }] };
    for (const endedAt of [null, null, world.now + 2500]) {
      world.now += 1000;
      world.runSince = getLastStepTime({ ...run, steps: [{ ...run.steps[0], endedAt }] });
      const pending = shared.probe(CLUSTER);
      await settle();
      asked.at(-1).end();
      await pending;
    }
    expect(asked).toHaveLength(2);
  });

  test('does not reuse a slow probe that has just ended, because its first readings are old', async () => {
    const { asked, world, shared } = setUp();
    world.runSince = world.now;
    const slow = shared.probe(CLUSTER);
    await settle();
    world.now += 20_000;
    asked[0].end();
    await slow;
    const next = shared.probe(CLUSTER);
    await settle();
    asked.at(-1).end();
    expect((await next).startedAt).toBe(world.now);
  });

  test.for([
    ['during a run gets a new one', true, 2],
    ['without a run gets its result', false, 1],
  ])('a caller that joins a probe after 20 s %s', async ([, hasRun, probes]) => {
    const { asked, world, shared } = setUp();
    world.runSince = hasRun ? world.now : null;
    const slow = shared.probe(CLUSTER);
    await settle();
    world.now += 20_000;
    const late = shared.probe(CLUSTER);
    world.runSince = null;
    asked[0].end();
    await settle();
    asked.at(-1).end();
    expect([asked.length, (await late) === (await slow)]).toEqual([probes, !hasRun]);
  });
});
