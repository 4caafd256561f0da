/**
 * Update checks during monitoring: which member queries the snap store, that probes never wait for the check, and that
 * each update is announced once.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createCardRenderer } from '../../../src/app/run/render-card.ts';
import { type UpdateChecker, createUpdateChecker } from '../../../src/app/watch/update-checker.ts';
import type { WatchSetting } from '../../../src/app/watch/watch-settings.ts';
import { startWatch } from '../../../src/app/watch/start-watch.ts';
import { watchOnce, type CachedWatchState } from '../../../src/app/watch/watch-once.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import type { UpdateCheckResult } from '../../../src/domain/observation/snap-updates.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { createFakeTime } from '../../support/system/fake-clock.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { createWorld, type World } from '../world.ts';
import { findWatchState } from '../../../src/app/problems/stored-notices.ts';

const CLUSTER = { ...aCluster(), watchEveryMs: 60_000 };
const HEALTHY = buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }) });
const SETTING: WatchSetting = { on: true, mutedUntil: null, by: null };
const UP_TO_DATE: UpdateCheckResult = { kind: 'up-to-date' };
const NEXT: UpdateCheckResult = { kind: 'offered', version: '5.21.4-aee7e08', revision: '38767' };
const HOUR = 3_600_000;

let world: World;
let stopping: AbortController;
let channel: UpdateChecker;
let watched: CachedWatchState;
/** The members that were asked for available updates, in order. */
let checkedMembers: string[];
let answer: () => UpdateCheckResult | Promise<UpdateCheckResult>;

beforeEach(() => {
  world = createWorld({ observation: HEALTHY, clusters: [CLUSTER] });
  watched = { state: INITIAL_WATCH_STATE, writtenAt: null };
  checkedMembers = [];
  answer = () => UP_TO_DATE;
  startChecker();
});

afterEach(async () => {
  stopping.abort();
  await world.close();
});

/** Starts a new update checker on the existing database, as a new process would. */
function startChecker(): void {
  stopping = new AbortController();
  const offers = {
    read: async (_cluster: unknown, { name }: { readonly name: string }) => {
      checkedMembers.push(name);
      return answer();
    },
  };
  channel = createUpdateChecker(world.deps, offers, stopping.signal);
}

async function restart(): Promise<void> {
  stopping.abort();
  await channel.idle();
  watched = { state: findWatchState(world.store, CLUSTER.name), writtenAt: null };
  startChecker();
}

/** Runs one probe and waits for any update check that it started. */
async function probeAndWait(observation: ClusterObservation = HEALTHY, setting = SETTING): Promise<void> {
  await probe(observation, setting);
  await channel.idle();
}

async function probe(observation: ClusterObservation = HEALTHY, setting = SETTING): Promise<void> {
  world.clock.now += 15_000;
  world.observation = { ...observation, startedAt: world.clock.now, endedAt: world.clock.now };
  watched = await watchOnce(world.deps, CLUSTER, setting, watched, { updateChecker: channel });
}

async function warnings(): Promise<readonly string[]> {
  const entries = world.store.listTimeline({ cluster: CLUSTER.name });
  return entries.flatMap(({ kind, finding, text }) =>
    kind === 'watch-said' && finding === 'newer-in-channel' ? [text] : [],
  );
}

test('a newer revision is announced once with its details, as a message and not as an incident', async () => {
  answer = () => NEXT;
  for (let times = 0; times < 6; times += 1) await probeAndWait();
  const announcements = await warnings();
  expect(announcements).toHaveLength(1);
  expect(announcements[0]).toMatch(
    /^prod: LXD 5\.21\.4 .* 5\.21\/stable: schema unchanged\. .*revision 38767, .* upgrade prod$/,
  );
  expect(checkedMembers).toEqual(['m1']);
  expect(world.store.listIncidents({})).toEqual([]);
  const printed = await world.type('alice', 'incident list');
  expect(printed.filter(({ message }) => JSON.stringify(message).includes('LXD 5.21.4 is available'))).toHaveLength(1);
});

test('the announcement has a button that runs the upgrade command', async () => {
  answer = () => NEXT;
  for (let times = 0; times < 3; times += 1) await probeAndWait();
  const [entry] = world.store.listTimeline({ cluster: CLUSTER.name, kind: 'watch-said' });
  const shown = await createCardRenderer(world.deps).render(
    { kind: 'timeline-entry', sequence: entry!.sequence },
    'console',
  );
  expect(shown?.message.actions).toMatchObject([{ label: 'Plan upgrade', command: 'upgrade prod' }]);
});

test('a restart repeats neither the check nor the announcement, and the next revision is announced', async () => {
  answer = () => NEXT;
  for (let times = 0; times < 4; times += 1) {
    await probeAndWait();
    await restart();
  }
  expect(checkedMembers).toEqual(['m1']);
  expect(await warnings()).toHaveLength(1);
  answer = () => ({ kind: 'offered', version: '5.21.5-c5ae129', revision: '38800' });
  world.clock.now += 6 * HOUR;
  for (let times = 0; times < 4; times += 1) await probeAndWait();
  expect(checkedMembers).toEqual(['m1', 'm2']);
  expect((await warnings()).map((text) => /revision \d+/.exec(text)?.[0])).toEqual([
    'revision 38767',
    'revision 38800',
  ]);
});

test('an unreachable snap store is retried hourly, and an earlier announcement is not repeated', async () => {
  answer = () => ({ kind: 'unknown', text: 'no route to the snap store' });
  for (let times = 0; times < 4; times += 1) await probeAndWait();
  expect(checkedMembers).toEqual(['m1']);
  expect(await warnings()).toEqual([]);
  world.clock.now += HOUR;
  answer = () => NEXT;
  for (let times = 0; times < 3; times += 1) await probeAndWait();
  expect(checkedMembers).toEqual(['m1', 'm2']);
  expect(await warnings()).toHaveLength(1);
  answer = () => ({ kind: 'unknown', text: 'no route to the snap store' });
  for (let day = 0; day < 4; day += 1) {
    world.clock.now += 24 * HOUR;
    await probeAndWait();
    await probeAndWait();
  }
  expect(await warnings()).toHaveLength(1);
});

test('a member is checked again immediately if its revision changed since the last check', async () => {
  await probeAndWait();
  await probeAndWait();
  expect(checkedMembers).toEqual(['m1']);
  await probeAndWait(
    buildObservation({
      members: threeMemberSpecs({ build: '5.21.3' }, { m1: { build: '5.21.4', runs: '5.21.3' } }),
      rows: 402,
    }),
  );
  expect(checkedMembers).toEqual(['m1', 'm1']);
});

test('an update is not announced while monitoring is muted, but is announced afterward', async () => {
  answer = () => NEXT;
  const muted = { ...SETTING, mutedUntil: world.clock.now + HOUR };
  for (let times = 0; times < 4; times += 1) await probeAndWait(HEALTHY, muted);
  expect(checkedMembers).toEqual(['m1']);
  expect(await warnings()).toEqual([]);
  world.clock.now += HOUR;
  for (let times = 0; times < 2; times += 1) await probeAndWait(HEALTHY, muted);
  expect(await warnings()).toHaveLength(1);
});

test('probes do not wait for an update check, and no second check starts while one hangs', async () => {
  let resolveCheck: (update: UpdateCheckResult) => void = () => undefined;
  answer = () => new Promise((resolve) => (resolveCheck = resolve));
  for (let times = 0; times < 5; times += 1) await probe();
  expect(checkedMembers).toEqual(['m1']);
  expect(await warnings()).toEqual([]);
  resolveCheck(NEXT);
  await channel.idle();
  for (let times = 0; times < 2; times += 1) await probeAndWait();
  expect(await warnings()).toHaveLength(1);
});

test('a result that arrives after monitoring has stopped is discarded', async () => {
  let resolveCheck: (update: UpdateCheckResult) => void = () => undefined;
  answer = () => new Promise((resolve) => (resolveCheck = resolve));
  await probe();
  while (checkedMembers.length === 0) await new Promise((resolve) => setImmediate(resolve));
  stopping.abort();
  resolveCheck(NEXT);
  await channel.idle();
  expect(world.store.getMeta(`offers:${CLUSTER.name}`)).toBeNull();
});

test('the monitoring loop starts update checks and aborts them when it stops', async () => {
  const time = createFakeTime(world.clock.now);
  let aborted = false;
  const offers = {
    read: (_cluster: unknown, { name }: { readonly name: string }, signal: AbortSignal) => {
      checkedMembers.push(name);
      return new Promise<UpdateCheckResult>((resolve) => {
        signal.addEventListener('abort', () => {
          aborted = true;
          resolve({ kind: 'unknown', text: 'stopped' });
        });
      });
    },
  };
  const watch = startWatch({
    ...world.deps,
    ...time,
    store: createMemoryStore(),
    offers,
    chats: new Map([['slack', world.deps.chats.get('console')!]]),
  });
  while (checkedMembers.length === 0) await new Promise((resolve) => setImmediate(resolve));
  await watch.stop();
  expect({ asked: checkedMembers, aborted }).toEqual({ asked: ['m1'], aborted: true });
});
