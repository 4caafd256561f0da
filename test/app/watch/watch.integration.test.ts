/** Monitoring a fake cluster over a series of probes: what is stored and which notifications are posted. */
import { expect, test } from 'vitest';
import type { AppDeps } from '../../../src/app/context/deps.ts';
import { createCardRenderer } from '../../../src/app/run/render-card.ts';
import { recordProbe } from '../../../src/app/problems/record-probe.ts';
import { startWatch } from '../../../src/app/watch/start-watch.ts';
import type { WatchDeps } from '../../../src/app/watch/watch-deps.ts';
import { watchOnce, type CachedWatchState } from '../../../src/app/watch/watch-once.ts';
import {
  dropExpiredMute,
  findWatchSetting,
  isMuted,
  saveWatchSetting,
  type WatchSetting,
} from '../../../src/app/watch/watch-settings.ts';
import { requireClusterName } from '../../../src/domain/common/ids.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { isPostedInThread } from '../../../src/domain/timeline/thread.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import type { ChatPort } from '../../../src/ports/chat.ts';
import { type Store, StoreError } from '../../../src/ports/store.ts';
import { anEntry, aRun } from '../../support/contract/store-fixtures.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { buildRecovered, withDeclared } from '../../support/observation/dead-members.ts';
import { createFakeTime } from '../../support/system/fake-clock.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../../support/observation/observation.ts';
import { downgradedAll, downgradedOne } from '../../support/decisions/planning.ts';
import { NO_DATABASE } from '../../support/decisions/fault-table.ts';
import { withTestedLinks } from '../../support/observation/links.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { createManualTimers } from '../../support/ssh/system.ts';
import { remindOfPausedRun } from '../../../src/app/watch/reminders.ts';
import { loadRecord } from '../../../src/app/problems/stored-record.ts';
import { findWatchState } from '../../../src/app/problems/stored-notices.ts';
import { interceptWrites } from '../../support/sqlite/intercept-writes.ts';

const CLUSTER = { ...aCluster(), watchEveryMs: 60_000, channels: { slack: 'C1', discord: null } };
const HEALTHY = buildObservation({ members: threeMemberSpecs({}) });
const SETTING: WatchSetting = { on: null, mutedUntil: null, by: null };

interface Fixture {
  readonly deps: WatchDeps;
  readonly store: Store;
  readonly writes: string[];
  observation: ClusterObservation;
  probes: number;
  probe(setting?: WatchSetting): Promise<void>;
  /** Discards the in-memory state and reloads it from the database, as a restart would. */
  restart(): Promise<void>;
  advance(ms: number): void;
}

function createFixture(chats: readonly ChatPort['platform'][] = ['slack']): Fixture {
  const time = createFakeTime();
  const writes: string[] = [];
  const store = interceptWrites(createMemoryStore(), (name, [key], write) => {
    if (name === 'setMeta') writes.push(key);
    return write();
  });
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
    log: SILENT_LOG,
    prober: {
      async probe() {
        fixture.probes += 1;
        const now = time.clock.nowMs();
        return { ...fixture.observation, startedAt: now, endedAt: now };
      },
    },
    releases: RELEASES,
    outbox: { kick: () => undefined },
    chats: new Map(chats.map((platform) => [platform, chat(platform)])),
  };
  const fixture: Fixture = {
    deps,
    store,
    writes,
    observation: HEALTHY,
    probes: 0,
    async probe(setting = SETTING) {
      watched = await watchOnce(deps, CLUSTER, setting, watched);
      time.advance(30_000);
    },
    async restart() {
      watched = { state: findWatchState(store, CLUSTER.name), writtenAt: null };
    },
    advance: (ms) => time.advance(ms),
  };
  return fixture;
}

async function timelineKinds(store: Store): Promise<readonly string[]> {
  return store.listTimeline({}).map(({ kind }) => kind);
}

test('opens one incident at the second failed probe, explains it in the thread and resolves it at the second healthy probe', async () => {
  const fixture = createFixture();
  const { store } = fixture;
  await fixture.probe();
  fixture.observation = downgradedAll();
  await fixture.probe();
  expect(store.findOpenIncident(CLUSTER.name)).toBeNull();
  await fixture.probe();
  const incident = store.findOpenIncident(CLUSTER.name);
  expect(incident).toMatchObject({
    origin: 'watch',
    severity: 'critical',
    place: { platform: 'slack', channel: 'C1' },
  });
  const notifications = store.listTimeline({ incident: incident!.id }).filter(({ kind }) => kind === 'watch-said');
  expect(notifications[0]).toMatchObject({ finding: 'stale-counter', members: ['m1', 'm2', 'm3'] });
  const [card] = store.listCards({ kind: 'incident', incident: incident!.id });
  const thread = store.listCards({ kind: 'timeline-entry', sequence: notifications[0]!.sequence });
  expect(thread.map(({ parent }) => parent)).toEqual([card?.id]);
  await fixture.probe();
  fixture.observation = HEALTHY;
  await fixture.probe();
  expect(store.findOpenIncident(CLUSTER.name)).not.toBeNull();
  await fixture.probe();
  expect(store.findIncident(incident!.id)).toMatchObject({ state: 'resolved', resolved: { by: 'lockstep' } });
  expect(store.listIncidents({})).toHaveLength(1);
});

test('posts each return of a dead member, even during a run', async () => {
  const fixture = createFixture();
  const { store } = fixture;
  store.findActiveRun = () => aRun({ state: 'running' });
  const returned = buildRecovered({ daemon: 'waiting' });
  for (const observation of [returned, returned, returned, buildRecovered(), returned, returned]) {
    fixture.observation = withDeclared(observation, ['m2', 'm3'], { at: Number.MAX_SAFE_INTEGER });
    await fixture.probe();
  }
  const alert = { finding: 'dead-member-running', text: expect.stringContaining('snap stop --disable lxd') };
  expect(store.listTimeline({ kind: 'watch-said' })).toMatchObject([alert, alert]);
  expect(store.listIncidents({})).toHaveLength(1);
});

test('announces once that an incident got worse, and mentions the configured users again', async () => {
  const fixture = createFixture();
  const { store } = fixture;
  const downgraded = downgradedOne();
  fixture.observation = downgraded;
  await fixture.probe();
  await fixture.probe();
  const incident = store.findOpenIncident(CLUSTER.name);
  expect(incident?.severity).toBe('major');
  fixture.observation = downgradedAll();
  for (let probeIndex = 0; probeIndex < 4; probeIndex += 1) await fixture.probe();
  expect(store.findIncident(incident!.id)).toMatchObject({ state: 'open', severity: 'critical' });
  const worse = store.listTimeline({ kind: 'incident-worsened' });
  expect(worse.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^Incident i\w+ was escalated to severity critical: LXD is down on all 3 members/),
  ]);
  const clusters = [{ ...CLUSTER, notify: ['slack:group:S1'] }];
  const presenter = createCardRenderer({ ...fixture.deps, clusters, tokenKey: 'key' });
  const rendered = await presenter.render({ kind: 'timeline-entry', sequence: worse[0]!.sequence }, 'console');
  expect(rendered?.calls).toEqual(['slack:group:S1']);
});

test('neither repeats nor loses a notification when restarted after any probe', async () => {
  const fixture = createFixture();
  fixture.observation = downgradedAll();
  for (let probeIndex = 0; probeIndex < 4; probeIndex += 1) {
    await fixture.probe();
    await fixture.restart();
  }
  expect(fixture.store.listIncidents({})).toHaveLength(1);
  const notifications = (await timelineKinds(fixture.store)).filter((kind) => kind === 'watch-said');
  fixture.observation = HEALTHY;
  await fixture.probe();
  await fixture.restart();
  await fixture.probe();
  expect(fixture.store.listIncidents({})[0]?.state).toBe('resolved');
  expect((await timelineKinds(fixture.store)).filter((kind) => kind === 'watch-said')).toEqual(notifications);
});

test('resolves an incident that a user has opened during an outage, when that has ended', async () => {
  const fixture = createFixture();
  fixture.observation = downgradedAll();
  await fixture.probe();
  const at = fixture.deps.clock.nowMs();
  const { incident } = await fixture.store.openIncident({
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
  await fixture.probe();
  fixture.observation = HEALTHY;
  await fixture.probe();
  await fixture.probe();
  expect(fixture.store.findIncident(incident.id)).toMatchObject({ state: 'resolved' });
});

test('records findings but opens no incident while muted', async () => {
  const fixture = createFixture();
  const muted = { ...SETTING, mutedUntil: fixture.deps.clock.nowMs() + 3_600_000 };
  fixture.observation = downgradedAll();
  for (let probeIndex = 0; probeIndex < 4; probeIndex += 1) await fixture.probe(muted);
  expect(fixture.store.listIncidents({})).toEqual([]);
  expect(await timelineKinds(fixture.store)).toContain('finding-appeared');
  fixture.advance(3_600_000);
  await fixture.probe(muted);
  expect(fixture.store.listIncidents({})).toHaveLength(1);
});

test('a mute that starts later leaves alerts on until then', async () => {
  for (const [fromMs, incidents] of [
    [3_600_000, 1],
    [30_000, 0],
  ]) {
    const fixture = createFixture();
    const now = fixture.deps.clock.nowMs();
    fixture.observation = downgradedAll();
    for (let probeIndex = 0; probeIndex < 3; probeIndex += 1)
      await fixture.probe({ ...SETTING, mutedFrom: now + fromMs, mutedUntil: now + 7_200_000 });
    expect(fixture.store.listIncidents({})).toHaveLength(incidents);
  }
});

/** Builds a run whose steps, such as `reboot m2`, each have a stage. The first `done` are done, and the next has started. */
function buildRun(strategy: string, lines: readonly string[], done: number, state = 'running') {
  const steps = lines.map((line, index) => ({
    id: `s${index}`,
    member: line.split(' ')[1],
    call: { kind: line.split(' ')[0] },
  }));
  const { plan, ...run } = aRun();
  const operation = strategy === 'upgrade' ? {} : { operation: { name: strategy, members: [], details: {} } };
  return {
    ...run,
    state,
    strategy,
    plan: { ...plan, strategy, ...operation, stages: steps.map((step) => ({ steps: [step] })) },
    steps: steps.map((step, index) => ({
      ...step,
      state: index < done ? 'done' : index === done ? 'started' : 'pending',
    })),
  };
}

const REBOOT = ['m2', 'm3'].flatMap((member) =>
  ['evacuate', 'reboot', 'await-online', 'restore'].map((step) => `${step} ${member}`),
);
const RESTART = ['reload m2', 'await-ready m2'];

/** The run's finished steps have ended long ago. */
function overdue(run) {
  return { ...run, steps: run.steps.map((step) => (step.state === 'done' ? { ...step, endedAt: 0 } : step)) };
}

const UPGRADE = ['install-staged m2', 'install-staged m3', 'install-staged m1', 'await-ready m1'];
const silent = { heartbeatMs: Date.UTC(2026, 0) };
const off = (member: string) =>
  buildObservation({ members: threeMemberSpecs({}, { [member]: { reach: UNREACHABLE } }), row: { [member]: silent } });
const stopped = (member: string) =>
  buildObservation({ members: threeMemberSpecs({}, { [member]: { daemon: 'stopped' } }), row: { [member]: silent } });
const NEWER = { build: '5.0.4', daemon: 'waiting' };

test.each([
  ['the host that reboots', buildRun('reboot', REBOOT, 1), off('m2'), []],
  ['its daemon after the boot', buildRun('reboot', REBOOT, 2), stopped('m2'), []],
  ['another host', buildRun('reboot', REBOOT, 1), off('m1'), ['member-unreachable']],
  ['a host before its turn', buildRun('reboot', REBOOT, 1), off('m3'), ['member-unreachable']],
  ['a host after its turn', buildRun('reboot', REBOOT, 5), off('m2'), ['member-unreachable']],
  ['a daemon that is only being evacuated', buildRun('reboot', REBOOT, 0), stopped('m2'), ['daemon-down']],
  ['the rebooted host during a pause', buildRun('reboot', REBOOT, 1, 'paused'), off('m2'), ['member-unreachable']],
  ['the daemon that restarts', buildRun('restart', ['reload m2'], 0), stopped('m2'), []],
  [
    'a daemon that has not followed the old one',
    overdue(buildRun('restart', RESTART, 1)),
    stopped('m2'),
    ['daemon-down'],
  ],
  [
    'a new daemon that is still starting',
    overdue(buildRun('restart', RESTART, 1)),
    buildObservation({ members: threeMemberSpecs({}, { m2: { daemon: 'waiting' } }) }),
    [],
  ],
  ['a daemon that was ready again', overdue(buildRun('restart', RESTART, 2)), stopped('m2'), ['daemon-down']],
  ['a daemon that a slow boot has yet to start', overdue(buildRun('reboot', REBOOT, 2)), stopped('m2'), []],
  ['a host that was back from its reboot', overdue(buildRun('reboot', REBOOT, 3)), off('m2'), ['member-unreachable']],
  ['the host of a daemon that restarts', buildRun('restart', ['reload m2'], 0), off('m2'), ['member-unreachable']],
  [
    'members that wait in an upgrade',
    buildRun('upgrade', UPGRADE, 1),
    buildObservation({ members: threeMemberSpecs({}, { m2: NEWER, m3: NEWER }) }),
    [],
  ],
  ['a member that the upgrade has not reached', buildRun('upgrade', UPGRADE, 0), stopped('m1'), ['daemon-down']],
])('during a run, decides about an outage of %s', async (_, run, observation, reported) => {
  const fixture = createFixture();
  fixture.store.findActiveRun = () => run;
  fixture.observation = observation;
  for (let probeIndex = 0; probeIndex < 3; probeIndex += 1) await fixture.probe();
  expect(fixture.store.listTimeline({ kind: 'watch-said' }).map(({ finding }) => finding)).toEqual(reported);
  expect(fixture.store.listIncidents({})).toHaveLength(reported.length);
});

test.for([
  ['running', /is in progress: \/lxd runs r\w+$/],
  ['paused', /sudo /],
])('an alert during a %s reboot ends with the advice that is safe then', async ([state, advice]) => {
  const fixture = createFixture();
  fixture.store.findActiveRun = () => buildRun('reboot', REBOOT, 0, state);
  fixture.observation = stopped('m1');
  for (let probeIndex = 0; probeIndex < 3; probeIndex += 1) await fixture.probe();
  const [{ text }] = fixture.store.listTimeline({ kind: 'watch-said' });
  expect(text).toMatch(advice);
  expect(text.includes('sudo')).toBe(state === 'paused');
});

test.for([
  ['its daemon', ['reload m2'], true, true],
  ['its daemon, for another incident', ['reload m2'], false, false],
  ['its host', REBOOT, true, false],
  ['another member', ['reload m1'], true, false],
])('a stopped daemon, after a pause in the work on %s', async ([, steps, isOwn, isImplied]) => {
  const fixture = createFixture();
  fixture.observation = off('m2');
  for (let probeIndex = 0; probeIndex < 3; probeIndex += 1) await fixture.probe();
  const { id } = fixture.store.findOpenIncident(CLUSTER.name);
  const run = buildRun('restart', steps, Number(steps === REBOOT), 'paused');
  fixture.store.findActiveRun = () => ({ ...run, incident: isOwn ? id : null });
  fixture.observation = stopped('m2');
  for (let probeIndex = 0; probeIndex < 3; probeIndex += 1) await fixture.probe();
  const entries = fixture.store.listTimeline({ kind: 'watch-said' });
  const entry = entries.find(({ finding }) => finding === 'daemon-down');
  expect(isPostedInThread(entry, 'slack')).toBe(!isImplied);
});

test.for([
  ['restart', true],
  ['recover-quorum', false],
])('whether a paused %s that has stopped another member calls people is %s', async ([strategy, calls]) => {
  const fixture = createFixture();
  fixture.observation = off('m2');
  for (let probeIndex = 0; probeIndex < 3; probeIndex += 1) await fixture.probe();
  const { id } = fixture.store.findOpenIncident(CLUSTER.name);
  fixture.store.findActiveRun = () => ({ ...buildRun(strategy, ['reload m1'], 0, 'paused'), incident: id });
  fixture.observation = stopped('m1');
  for (let probeIndex = 0; probeIndex < 3; probeIndex += 1) await fixture.probe();
  const entries = fixture.store.listTimeline({ kind: 'watch-said' });
  const entry = entries.find(({ finding }) => finding === 'daemon-down');
  expect([isPostedInThread(entry, 'slack'), entry.says[0].mentions === true]).toEqual([calls, calls]);
});

test('reminds the channel of a paused run at growing intervals, and starts again with the next pause', async () => {
  const fixture = createFixture();
  const { deps, store } = fixture;
  const run = aRun({ state: 'paused' });
  store.findActiveRun = () => run;
  const start = deps.clock.nowMs();
  for (const hours of [42, 1]) {
    await store.appendTimeline([anEntry('paused', { kind: 'run-paused', run: run.id })], deps.clock.nowMs());
    for (let quarter = 0; quarter < 4 * hours; quarter += 1) {
      fixture.advance(900_000);
      await remindOfPausedRun(deps, CLUSTER);
    }
  }
  const reminders = store.listTimeline({ kind: 'watch-said' });
  expect(reminders.map(({ happenedAt }) => (happenedAt - start) / 3_600_000)).toEqual([
    0.25, 1.25, 5.25, 17.25, 41.25, 42.25,
  ]);
  expect(reminders[1].text).toContain(`${run.id} has been paused for 1 h 15 min`);
  expect(store.listCards({ kind: 'timeline-entry', sequence: reminders[0].sequence })).toMatchObject([
    { address: { channel: 'C1' }, parent: null },
  ]);
});

test('writes nothing for minutes while probe results are unchanged, but still tracks the time of the last probe', async () => {
  const fixture = createFixture();
  await fixture.probe();
  await fixture.probe();
  fixture.writes.length = 0;
  for (let probeIndex = 0; probeIndex < 6; probeIndex += 1) await fixture.probe();
  expect(fixture.writes).toEqual([]);
  const { members: memory } = loadRecord(fixture.store, CLUSTER.name);
  expect(memory?.at).toBe(fixture.deps.clock.nowMs() - 30_000);
  for (let probeIndex = 0; probeIndex < 6; probeIndex += 1) await fixture.probe();
  expect(new Set(fixture.writes)).toEqual(new Set(['watch:prod', 'problems:prod']));
});

test('records revision changes and gaps in monitoring as separate timeline entries', async () => {
  const fixture = createFixture();
  const record = (observation: ClusterObservation): Promise<void> =>
    recordProbe(fixture.deps, CLUSTER, diagnose(observation, RELEASES), observation);
  await record({ ...HEALTHY, endedAt: 1_000_000 });
  await record({
    ...buildObservation({ members: threeMemberSpecs({}, { m1: { reach: UNREACHABLE } }) }),
    endedAt: 1_060_000,
  });
  await record({
    ...buildObservation({ members: threeMemberSpecs({}, { m1: { build: '5.21.2' } }) }),
    endedAt: 1_120_000,
  });
  await record({ ...HEALTHY, endedAt: 1_120_000 + 3_600_000 });
  const entries = fixture.store.listTimeline({});
  const changed = entries.filter(({ kind }) => kind === 'revision-changed');
  expect(changed.map(({ member, since, happenedAt }) => [member, since, happenedAt])).toEqual([
    ['m1', 1_060_000, 1_120_000],
    ['m1', 1_120_000, 4_720_000],
  ]);
  expect(entries.filter(({ kind }) => kind === 'not-seen')).toMatchObject([
    { since: 1_120_000, happenedAt: 4_720_000 },
  ]);
});

test("probes a cluster only while monitoring is on, and lets the user's setting override the configuration", async () => {
  const fixture = createFixture();
  await fixture.store.transaction((tx) => saveWatchSetting(tx, CLUSTER.name, { ...SETTING, on: false }));
  const monitor = startWatch(fixture.deps);
  for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  expect(fixture.probes).toBe(0);
  await fixture.store.transaction((tx) => saveWatchSetting(tx, CLUSTER.name, { ...SETTING, on: true }));
  for (let turn = 0; turn < 200 && fixture.probes < 3; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  await monitor.stop();
  const probesAtStop = fixture.probes;
  expect(probesAtStop).toBeGreaterThanOrEqual(3);
  for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  expect(fixture.probes).toBe(probesAtStop);
});

test('applies added clusters, removed clusters and changed intervals immediately after a reload', async () => {
  const timers = createManualTimers();
  const fixture = createFixture();
  const named = (name: string, everyS: number) => ({
    ...CLUSTER,
    name: requireClusterName(name),
    watchEveryMs: everyS * 1000,
  });
  const clusters = [named('a', 3600), named('b', 3600)];
  const watch = startWatch({ ...fixture.deps, clusters, timers });
  const sleeping = (count: number) => expect.poll(() => timers.waiting()).toHaveLength(count);
  await sleeping(2);
  clusters.splice(0, 2, named('b', 10), named('c', 10), named('d', 10));
  watch.reconfigured();
  await sleeping(3);
  // The first probe is scheduled within one interval.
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
  'with %i hanging clusters, runs %i probes concurrently, so that a round takes no longer with many clusters',
  async (clusterCount, maxConcurrent) => {
    const fixture = createFixture();
    const clusters = Array.from({ length: clusterCount }, (_, n) => ({
      ...CLUSTER,
      name: requireClusterName(`c${n}`),
    }));
    let probesStarted = 0;
    const probe = (): Promise<ClusterObservation> => {
      probesStarted += 1;
      return new Promise(() => undefined);
    };
    const watch = startWatch({ ...fixture.deps, clusters, prober: { probe } });
    await expect.poll(() => probesStarted).toBe(maxConcurrent);
    for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
    expect(probesStarted).toBe(maxConcurrent);
    await watch.stop();
  },
);

test.each(['mitigate', 'resolve'])(
  'reopens the incident once if the problem recurs right after a recovery and "%s"',
  async (kind) => {
    const fixture = createFixture();
    const { store, deps } = fixture;
    fixture.observation = downgradedAll();
    await fixture.probe();
    await fixture.probe();
    const { id } = store.findOpenIncident(CLUSTER.name)!;
    const moment = { at: deps.clock.nowMs(), by: 'lockstep' };
    await store.changeIncident({ incident: id, change: { kind, summary: null }, attribution: moment });
    // A manual state change without a recovery does not reopen the incident, because the problem is already known.
    for (let probeIndex = 0; probeIndex < 3; probeIndex += 1) await fixture.probe();
    expect(store.findIncident(id)).toMatchObject({ reopens: 0 });
    const verified = { ...HEALTHY, startedAt: deps.clock.nowMs(), endedAt: deps.clock.nowMs() };
    await recordProbe(deps, CLUSTER, diagnose(verified, RELEASES), verified);
    for (let probeIndex = 0; probeIndex < 5; probeIndex += 1) await fixture.probe();
    expect(store.findIncident(id)).toMatchObject({ state: 'open', reopens: 1 });
  },
);

test('a host that dies opens no incident while its heartbeat is fresh, and then a major one', async () => {
  const fixture = createFixture();
  await fixture.probe();
  fixture.observation = buildObservation({ members: threeMemberSpecs({}, { m3: { reach: UNREACHABLE } }) });
  await fixture.probe();
  await fixture.probe();
  expect(fixture.store.findOpenIncident(CLUSTER.name)).toBeNull();
  fixture.observation = off('m3');
  await fixture.probe();
  await fixture.probe();
  expect(fixture.store.findOpenIncident(CLUSTER.name)).toMatchObject({ severity: 'major', title: 'm3 is down' });
});

test('the incident of a host that refuses SSH becomes major when the host goes down', async () => {
  const fixture = createFixture();
  const members = threeMemberSpecs({}, { m3: { reach: { kind: 'unreachable', text: '', sign: 'refused' } } });
  fixture.observation = buildObservation({ members, row: { m3: silent } });
  await fixture.probe();
  await fixture.probe();
  expect(fixture.store.findOpenIncident(CLUSTER.name)).toMatchObject({ severity: 'minor' });
  fixture.observation = off('m3');
  await fixture.probe();
  await fixture.probe();
  expect(fixture.store.findOpenIncident(CLUSTER.name)).toMatchObject({ severity: 'major' });
  expect(fixture.store.listTimeline({ kind: 'incident-worsened' })).toMatchObject([
    { text: expect.stringContaining('m3 is down') },
  ]);
});

test.for([
  [['m5'], 'minor'],
  [['m4', 'm5'], 'major'],
])('the incident of a partition that cuts off %j is %s', async ([cutOff, severity]) => {
  const fixture = createFixture();
  const names = ['m1', 'm2', 'm3', 'm4', 'm5'];
  const members = names.map((name) => ({ name, ...(cutOff.includes(name) && { facts: NO_DATABASE }) }));
  const cuts = cutOff.flatMap((from) => ['m1', 'm2', 'm3'].map((to) => [`${from}>${to}`, 'timed-out']));
  fixture.observation = withTestedLinks(buildObservation({ members }), Object.fromEntries(cuts));
  await fixture.probe();
  await fixture.probe();
  expect(fixture.store.findOpenIncident(CLUSTER.name)).toMatchObject({ severity });
});

test('with a full disk, tells the channel once, still reports an outage, and opens its incident later', async () => {
  const fixture = createFixture();
  const { store, deps } = fixture;
  const posts: string[] = [];
  deps.chats.get('slack').post = async (_to, { message }) => {
    posts.push(`${message.tone} ${message.summary}`);
    return { kind: 'delivered', externalId: '1' };
  };
  await fixture.probe();
  const working = { ...store };
  const full = interceptWrites(working, () => {
    throw new StoreError({ code: 'data-full', text: 'The disk is full.', next: 'Free some space.' });
  });
  Object.assign(store, full);
  fixture.observation = stopped('m2');
  for (let probeIndex = 0; probeIndex < 6; probeIndex += 1) await fixture.probe();
  Object.assign(store, working);
  for (let probeIndex = 0; probeIndex < 6; probeIndex += 1) await fixture.probe();
  expect(posts).toEqual([
    expect.stringMatching(/^danger prod: Lockstep cannot write to its own database/),
    expect.stringMatching(/^danger prod: LXD is stopped on m2/),
    expect.stringMatching(/^good prod: Lockstep can write to its database again/),
  ]);
  expect(store.listIncidents({})).toMatchObject([{ state: 'open', title: 'LXD is stopped on m2' }]);
});

test('a mute that has ended does not return if the clock is set back', async () => {
  const fixture = createFixture();
  const { deps, store } = fixture;
  const start = deps.clock.nowMs();
  await store.transaction((tx) =>
    saveWatchSetting(tx, CLUSTER.name, { ...SETTING, on: true, mutedUntil: start + 1000 }),
  );
  await dropExpiredMute(deps, CLUSTER.name);
  expect(isMuted(findWatchSetting(store, CLUSTER.name), start)).toBe(true);
  fixture.advance(1000);
  await dropExpiredMute(deps, CLUSTER.name);
  expect(findWatchSetting(store, CLUSTER.name)).toEqual({ ...SETTING, on: true });
});

test('the same outage is reported again after the clock was set back', async () => {
  const fixture = createFixture();
  for (const observation of [stopped('m2'), HEALTHY, null, stopped('m2')]) {
    if (observation === null) fixture.advance(-150_000);
    fixture.observation = observation ?? HEALTHY;
    await fixture.probe();
    await fixture.probe();
  }
  const said = fixture.store.listTimeline({ kind: 'watch-said' });
  expect(said.map(({ says }) => says[0].code)).toEqual(['trouble', 'trouble', 'relapse']);
});

test('wakes the outbox in the probe that changes the incident card', async () => {
  const fixture = createFixture();
  fixture.observation = stopped('m2');
  await fixture.probe();
  await fixture.probe();
  let kicks = 0;
  fixture.deps.outbox.kick = () => void (kicks += 1);
  fixture.observation = HEALTHY;
  await fixture.probe();
  expect(kicks).toBe(1);
});

test.for([
  ['an outage', null, SETTING, { alerts: [{ kind: 'daemon-down' }], isSilenced: false }],
  ['a mute', null, { ...SETTING, mutedUntil: Infinity }, { alerts: [], isSilenced: true }],
  ['an announced restart', buildRun('restart', ['reload m2'], 0), SETTING, { alerts: [], isSilenced: true }],
  [
    'an outage beside a restart',
    buildRun('restart', ['reload m1'], 0),
    SETTING,
    { alerts: [{ kind: 'daemon-down' }], isSilenced: false },
  ],
])('the metrics show %s', async ([, run, setting, expected]) => {
  const fixture = createFixture();
  const samples = [];
  fixture.deps.metrics = { recordProbe: () => undefined, recordAlerts: (sample) => samples.push(sample) };
  fixture.store.findActiveRun = () => run;
  fixture.observation = stopped('m2');
  await fixture.probe(setting);
  expect(samples).toMatchObject([expected]);
});
