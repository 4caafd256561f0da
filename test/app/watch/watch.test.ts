/** The watch over a cluster that is whatever the test says: what gets into the store, and what is said there, look after look. */
import { expect, test } from 'vitest';
import type { AppDeps } from '../../../src/app/context/deps.ts';
import { createCardRenderer } from '../../../src/app/run/present.ts';
import { recordProbe } from '../../../src/app/status/findings-memory.ts';
import { loadMemberStates } from '../../../src/app/status/member-states.ts';
import { startWatch } from '../../../src/app/watch/start-watch.ts';
import type { WatchDeps } from '../../../src/app/watch/deps.ts';
import { findWatchState, watchOnce, type CachedWatchState } from '../../../src/app/watch/watch-once.ts';
import { saveWatchSetting, type WatchSetting } from '../../../src/app/watch/settings.ts';
import { diagnose } from '../../../src/domain/diagnosis/index.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { requireClusterName } from '../../../src/domain/common/ids.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/state.ts';
import type { ChatPort } from '../../../src/ports/chat.ts';
import type { Store } from '../../../src/ports/store.ts';
import { aCluster } from '../../support/cluster.ts';
import { SILENT } from '../../support/silent-log.ts';
import { createManualTimers } from '../../support/ssh/system.ts';
import { createFakeTime } from '../../support/fake-clock.ts';
import { createMemoryStore } from '../../support/memory-store.ts';
import { observationOf, three, UNREACHABLE } from '../../support/observation.ts';
import { downgradedAll, downgradedOne } from '../../support/planning.ts';
import { RELEASES } from '../../support/releases.ts';
import { aRun } from '../../contract/store-fixtures.ts';

const CLUSTER = { ...aCluster(), watchEveryMs: 60_000, channels: { slack: 'C1', discord: null } };
const HEALTHY = observationOf({ members: three({}) });
const SAID: WatchSetting = { on: null, mutedUntil: null, by: null };

interface Bench {
  readonly deps: WatchDeps;
  readonly store: Store;
  readonly writes: string[];
  seen: ClusterObservation;
  probes: number;
  look(setting?: WatchSetting): Promise<void>;
  /** Forgets what a process forgets when it ends. */
  restart(): Promise<void>;
  later(ms: number): void;
}

function createBench(chats: readonly ChatPort['platform'][] = ['slack']): Bench {
  const time = createFakeTime();
  const writes: string[] = [];
  const memory = createMemoryStore();
  const store: Store = {
    ...memory,
    setMeta(key, value) {
      writes.push(key);
      return memory.setMeta(key, value);
    },
  };
  let count = 0;
  const next = (): string => String((count += 1)).padStart(6, '0');
  const chat = (platform: ChatPort['platform']): ChatPort => ({
    platform,
    post: async () => ({ kind: 'delivered', externalId: next() }),
    edit: async (_address, externalId) => ({ kind: 'delivered', externalId }),
  });
  let watched: CachedWatchState = { state: INITIAL_WATCH_STATE, writtenAt: null };
  const deps: WatchDeps & Pick<AppDeps, 'ids'> = {
    clusters: [CLUSTER],
    store,
    ...time,
    ids: { runId: () => `r${next()}`, incidentId: () => `i${next()}`, token: next, messageId: () => `m${next()}` },
    log: SILENT,
    prober: {
      async probe() {
        bench.probes += 1;
        const now = time.clock.nowMs();
        return { ...bench.seen, startedAt: now, endedAt: now };
      },
    },
    releases: RELEASES,
    outbox: { kick: () => undefined },
    chats: new Map(chats.map((platform) => [platform, chat(platform)])),
  };
  const bench: Bench = {
    deps,
    store,
    writes,
    seen: HEALTHY,
    probes: 0,
    async look(setting = SAID) {
      watched = await watchOnce(deps, CLUSTER, setting, watched);
      time.advance(30_000);
    },
    async restart() {
      watched = { state: await findWatchState(store, CLUSTER.name), writtenAt: null };
    },
    later: (ms) => time.advance(ms),
  };
  return bench;
}

async function kinds(store: Store): Promise<readonly string[]> {
  return (await store.listTimeline({})).map(({ kind }) => kind);
}

test('one incident at the second look, its explanation in the thread, resolved at the second look that is well', async () => {
  const bench = createBench();
  const { store } = bench;
  await bench.look();
  bench.seen = downgradedAll();
  await bench.look();
  expect(await store.findOpenIncident(CLUSTER.name)).toBeNull();
  await bench.look();
  const incident = await store.findOpenIncident(CLUSTER.name);
  expect(incident).toMatchObject({
    origin: 'watch',
    severity: 'critical',
    place: { platform: 'slack', channel: 'C1' },
  });
  const said = (await store.listTimeline({ incident: incident!.id })).filter(({ kind }) => kind === 'watch-said');
  expect(said[0]).toMatchObject({ finding: 'stale-counter', members: ['m1', 'm2', 'm3'] });
  const [card] = await store.listCards({ kind: 'incident', incident: incident!.id });
  const thread = await store.listCards({ kind: 'timeline-entry', sequence: said[0]!.sequence });
  expect(thread.map(({ parent }) => parent)).toEqual([card?.id]);
  await bench.look();
  bench.seen = HEALTHY;
  await bench.look();
  expect(await store.findOpenIncident(CLUSTER.name)).not.toBeNull();
  await bench.look();
  expect(await store.findIncident(incident!.id)).toMatchObject({ state: 'resolved', resolved: { by: 'lockstep' } });
  expect(await store.listIncidents({})).toHaveLength(1);
});

test('an incident that gets worse says so once, and calls whom it called', async () => {
  const bench = createBench();
  const { store } = bench;
  const downgraded = downgradedOne();
  bench.seen = downgraded;
  await bench.look();
  await bench.look();
  const incident = await store.findOpenIncident(CLUSTER.name);
  expect(incident?.severity).toBe('major');
  bench.seen = downgradedAll();
  for (let look = 0; look < 4; look += 1) await bench.look();
  expect(await store.findIncident(incident!.id)).toMatchObject({ state: 'open', severity: 'critical' });
  const worse = await store.listTimeline({ kind: 'incident-worsened' });
  expect(worse.map(({ text }) => text)).toEqual([expect.stringMatching(/^i\w+ is critical now: Every member runs/)]);
  const clusters = [{ ...CLUSTER, notify: ['slack:group:S1'] }];
  const present = createCardRenderer({ ...bench.deps, clusters, tokenKey: 'key' });
  const rendered = await present.render({ kind: 'timeline-entry', sequence: worse[0]!.sequence });
  expect(rendered?.calls).toEqual(['slack:group:S1']);
});

test('a restart at any look repeats nothing and forgets nothing', async () => {
  const bench = createBench();
  bench.seen = downgradedAll();
  for (let look = 0; look < 4; look += 1) {
    await bench.look();
    await bench.restart();
  }
  expect(await bench.store.listIncidents({})).toHaveLength(1);
  const said = (await kinds(bench.store)).filter((kind) => kind === 'watch-said');
  bench.seen = HEALTHY;
  await bench.look();
  await bench.restart();
  await bench.look();
  expect((await bench.store.listIncidents({}))[0]?.state).toBe('resolved');
  expect((await kinds(bench.store)).filter((kind) => kind === 'watch-said')).toEqual(said);
});

test('a process that dies after the word and before the memory of it says it once', async () => {
  const bench = createBench();
  bench.seen = downgradedAll();
  await bench.look();
  const before = await findWatchState(bench.store, CLUSTER.name);
  await bench.look();
  const said = (await kinds(bench.store)).filter((kind) => kind === 'watch-said').length;
  await watchOnce(bench.deps, CLUSTER, SAID, { state: before, writtenAt: null });
  expect((await kinds(bench.store)).filter((kind) => kind === 'watch-said')).toHaveLength(said);
  expect(await bench.store.listIncidents({})).toHaveLength(1);
});

test('a person’s own incident gets a note when the cluster is in step again, and stays theirs', async () => {
  const bench = createBench();
  bench.seen = downgradedAll();
  await bench.look();
  const at = bench.deps.clock.nowMs();
  const { incident } = await bench.store.openIncident({
    incident: {
      id: 'i0000aa' as never,
      cluster: CLUSTER.name,
      title: 'no answer',
      severity: 'major',
      origin: 'person',
      place: { platform: 'slack', channel: 'C1', thread: null },
      opened: { at, by: 'alice' },
    },
    graceMs: 0,
    card: null,
  });
  await bench.look();
  bench.seen = HEALTHY;
  await bench.look();
  await bench.look();
  expect(await bench.store.findIncident(incident.id)).toMatchObject({ state: 'open' });
  const last = (await bench.store.listTimeline({ incident: incident.id })).at(-1);
  expect(last).toMatchObject({ kind: 'watch-said' });
  expect(last?.text).toContain('in step again');
});

test('nothing is said while muted, and everything is on record', async () => {
  const bench = createBench();
  const muted = { ...SAID, mutedUntil: bench.deps.clock.nowMs() + 3_600_000 };
  bench.seen = downgradedAll();
  for (let look = 0; look < 4; look += 1) await bench.look(muted);
  expect(await bench.store.listIncidents({})).toEqual([]);
  expect(await kinds(bench.store)).toContain('finding-appeared');
  bench.later(3_600_000);
  await bench.look(muted);
  expect(await bench.store.listIncidents({})).toHaveLength(1);
});

test('looks that see the same write nothing for minutes, and the last one is remembered all the same', async () => {
  const bench = createBench();
  await bench.look();
  await bench.look();
  bench.writes.length = 0;
  for (let look = 0; look < 6; look += 1) await bench.look();
  expect(bench.writes).toEqual([]);
  const memory = await loadMemberStates(bench.store, CLUSTER.name);
  expect(memory?.at).toBe(bench.deps.clock.nowMs() - 30_000);
  for (let look = 0; look < 6; look += 1) await bench.look();
  expect(new Set(bench.writes)).toEqual(new Set(['watch:prod', 'members:prod']));
});

test('a member that has another revision, and a time when nobody looked, are entries of their own', async () => {
  const bench = createBench();
  const record = (seen: ClusterObservation): Promise<void> =>
    recordProbe(bench.deps, CLUSTER, diagnose(seen, RELEASES), seen);
  await record({ ...HEALTHY, endedAt: 1_000_000 });
  await record({ ...observationOf({ members: three({}, { m1: { reach: UNREACHABLE } }) }), endedAt: 1_060_000 });
  await record({ ...observationOf({ members: three({}, { m1: { build: '5.21.2' } }) }), endedAt: 1_120_000 });
  await record({ ...HEALTHY, endedAt: 1_120_000 + 3_600_000 });
  const entries = await bench.store.listTimeline({});
  const changed = entries.filter(({ kind }) => kind === 'revision-changed');
  expect(changed.map(({ member, since, happenedAt }) => [member, since, happenedAt])).toEqual([
    ['m1', 1_060_000, 1_120_000],
    ['m1', 1_120_000, 4_720_000],
  ]);
  expect(entries.filter(({ kind }) => kind === 'not-seen')).toMatchObject([
    { since: 1_120_000, happenedAt: 4_720_000 },
  ]);
});

test('only what is on is looked at; a person’s word counts for more than the configuration', async () => {
  const bench = createBench();
  await saveWatchSetting(bench.store, CLUSTER.name, { ...SAID, on: false });
  const off = startWatch(bench.deps);
  for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  expect(bench.probes).toBe(0);
  await saveWatchSetting(bench.store, CLUSTER.name, { ...SAID, on: true });
  for (let turn = 0; turn < 200 && bench.probes < 3; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  await off.stop();
  const done = bench.probes;
  expect(done).toBeGreaterThanOrEqual(3);
  for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  expect(bench.probes).toBe(done);
});

test('a cluster that is new is watched, one that is gone is not, and another period counts at once', async () => {
  const timers = createManualTimers();
  const bench = createBench();
  const named = (name: string, everyS: number) => ({
    ...CLUSTER,
    name: requireClusterName(name),
    watchEveryMs: everyS * 1000,
  });
  const clusters = [named('a', 3600), named('b', 3600)];
  const watch = startWatch({ ...bench.deps, clusters, timers });
  const sleeping = (count: number) => expect.poll(() => timers.waiting()).toHaveLength(count);
  await sleeping(2);
  clusters.splice(0, 2, named('b', 10), named('c', 10), named('d', 10));
  watch.reconfigured();
  await sleeping(3);
  // The first look comes within a period.
  expect(Math.max(...timers.waiting())).toBeLessThanOrEqual(10_000);
  clusters.splice(0, 3);
  watch.reconfigured();
  await sleeping(0);
  clusters.push(named('b', 10));
  watch.reconfigured();
  await sleeping(1);
  await watch.stop();
  expect(timers.waiting()).toEqual([]);
});

test.each([
  [10, 10],
  [60, 16],
  [600, 100],
])(
  'of %i clusters that all hang, %i are asked at a time: many take no longer to come round than few',
  async (all, most) => {
    const bench = createBench();
    const clusters = Array.from({ length: all }, (_, n) => ({ ...CLUSTER, name: requireClusterName(`c${n}`) }));
    let asked = 0;
    const probe = (): Promise<ClusterObservation> => {
      asked += 1;
      return new Promise(() => undefined);
    };
    const watch = startWatch({ ...bench.deps, clusters, prober: { probe } });
    await expect.poll(() => asked).toBe(most);
    for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
    expect(asked).toBe(most);
    await watch.stop();
  },
);

test.each(['mitigate', 'resolve'])(
  'the same trouble right after a recovery and "%s" is said again, once',
  async (kind) => {
    const bench = createBench();
    const { store, deps } = bench;
    bench.seen = downgradedAll();
    await bench.look();
    await bench.look();
    const { id } = (await store.findOpenIncident(CLUSTER.name))!;
    const moment = { at: deps.clock.nowMs(), by: 'lockstep' };
    await store.changeIncident({ incident: id, change: { kind, summary: null }, moment });
    // On a person's word alone it is the trouble that they know of.
    for (let look = 0; look < 3; look += 1) await bench.look();
    expect(await store.findIncident(id)).toMatchObject({ reopens: 0 });
    const run = { ...aRun(), state: 'succeeded', endedAt: deps.clock.nowMs(), steps: [] };
    store.listRuns = async () => [run];
    for (let look = 0; look < 5; look += 1) await bench.look();
    expect(await store.findIncident(id)).toMatchObject({ state: 'open', reopens: 1 });
  },
);
