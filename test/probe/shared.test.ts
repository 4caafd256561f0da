import { describe, expect, test } from 'vitest';
import type { ClusterObservation, MemberObservation } from '../../src/domain/observation/observation.ts';
import type { ProbeOptions, Prober } from '../../src/probe/probe.ts';
import { createSharedProber } from '../../src/probe/shared.ts';
import { aCluster } from '../support/cluster.ts';
import { observationOf, three } from '../support/observation.ts';

const CLUSTER = aCluster();
const SEEN = observationOf({ members: three({ build: '5.21.2' }) });

interface Asked {
  readonly options: ProbeOptions;
  readonly end: () => void;
}

function setUp() {
  const asked: Asked[] = [];
  const world = { now: 1_000_000, runSince: null as number | null };
  const prober: Prober = {
    probe: (_cluster, options = {}) =>
      new Promise<ClusterObservation>((resolve) => {
        const startedAt = world.now;
        asked.push({ options, end: () => resolve({ ...SEEN, startedAt, endedAt: world.now }) });
      }),
  };
  const shared = createSharedProber({
    prober,
    clock: { nowMs: () => world.now },
    loadRunStartTime: () => Promise.resolve(world.runSince),
  });
  return { asked, world, shared };
}

/** Lets everything that can go on without a member go on. */
const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('looks that people ask for', () => {
  test('are one for all who ask while it is under way, and each hears of every member', async () => {
    const { asked, shared } = setUp();
    const heard: MemberObservation[][] = [[], []];
    const first = shared.probe(CLUSTER, { onMember: (member) => heard[0]!.push(member) });
    await settle();
    asked[0]!.options.onMember?.(SEEN.members[0]!);
    const others = Array.from({ length: 1299 }, (_, index) =>
      shared.probe(CLUSTER, index === 0 ? { onMember: (member) => heard[1]!.push(member) } : {}),
    );
    await settle();
    asked[0]!.options.onMember?.(SEEN.members[1]!);
    asked[0]!.end();
    const answers = new Set(await Promise.all([first, ...others]));
    expect([asked.length, answers.size]).toEqual([1, 1]);
    expect(heard).toEqual([SEEN.members.slice(0, 2), SEEN.members.slice(0, 2)]);
    expect(asked[0]!.options.yields).toBe(true);
  });

  test('are new ones once nobody waits any more, and of each cluster its own', async () => {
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

  test('that wait longer for a member are not answered by one that gives up sooner, and come after it', async () => {
    const { asked, shared } = setUp();
    const glance = shared.probe(CLUSTER);
    const patient = shared.probe(CLUSTER, { timeoutMs: 120_000 });
    await settle();
    expect(asked).toHaveLength(1);
    asked[0]!.end();
    await glance;
    await settle();
    expect(asked[1]!.options.timeoutMs).toBe(120_000);
    asked[1]!.end();
    await patient;
  });

  test('leave the members to a run: for 15 s the last look since its start answers', async () => {
    const { asked, world, shared } = setUp();
    const look = async (): Promise<ClusterObservation> => {
      const pending = shared.probe(CLUSTER);
      await settle();
      asked.at(-1)?.end();
      return pending;
    };
    const before = await look();
    world.now += 1000;
    world.runSince = world.now;
    const during = await look();
    world.now += 15_000;
    expect([await look(), asked.length]).toEqual([during, 2]);
    expect(during).not.toBe(before);
    world.now += 1;
    expect(await look()).not.toBe(during);
    world.runSince = null;
    await look();
    expect(asked).toHaveLength(4);
  });
});
