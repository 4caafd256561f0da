/**
 * The timeline of an incident starts when the problem was first observed, not when the incident was opened. This holds
 * in the thread and in every export, and the hash chain stays valid.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { watchOnce, type CachedWatchState } from '../../../src/app/watch/watch-once.ts';
import type { IncidentId } from '../../../src/domain/common/ids.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { TEXT_FORMATS } from '../../../src/report/formats.ts';
import { READERS } from '../../report/readers.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { logLine, buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { downgradedAll } from '../../support/decisions/planning.ts';
import { createWorld, only, type World } from '../world.ts';

const CLUSTER = { ...aCluster(), watchEveryMs: 60_000 };
const HEALTHY = buildObservation({ members: threeMemberSpecs({}) });
const STEP_MS = 15_000;

let world: World;
let watched: CachedWatchState;
afterEach(() => world.close());

function setUp(): void {
  world = createWorld({ observation: HEALTHY, clusters: [CLUSTER] });
  watched = { state: INITIAL_WATCH_STATE, writtenAt: null };
}

/** Sets the state of the cluster and advances the clock to the end of the next probe. */
function setClusterState(observation: ClusterObservation): void {
  world.clock.now += STEP_MS;
  world.observation = { ...observation, startedAt: world.clock.now, endedAt: world.clock.now };
}

/** Runs one monitoring probe against the given cluster state. */
async function probe(observation: ClusterObservation): Promise<void> {
  setClusterState(observation);
  watched = await watchOnce(world.deps, CLUSTER, { on: true, mutedUntil: null, by: null }, watched);
}

async function openIncidentWith(line: string | null): Promise<IncidentId> {
  if (line !== null) await world.type('alice', line);
  const incident = world.store.findOpenIncident(CLUSTER.name);
  if (incident === null) throw new Error('no incident is open');
  return incident.id;
}

async function loadEntries(id: string) {
  return only(await world.type('eve', `timeline ${id}`), 'timeline').entries;
}

test('monitoring opens the incident at the second failed probe, and dates the problem between the last good probe and the first failed one', async () => {
  setUp();
  await probe(HEALTHY);
  const good = world.clock.now;
  await probe(downgradedAll());
  const bad = world.clock.now;
  await probe(downgradedAll());
  const id = await openIncidentWith(null);
  const entries = await loadEntries(id);
  const times = ({ happenedAt, since }: (typeof entries)[number]) => [happenedAt, since];
  const changed = entries.filter(({ kind }) => kind === 'revision-changed');
  expect(changed.map(times)).toEqual(
    ['m1', 'm2', 'm3'].map(() => [new Date(bad).toISOString(), new Date(good).toISOString()]),
  );
  const states = entries.filter(({ kind }) => kind === 'member-state');
  expect(states.map(({ member, state }) => [member, state])).toEqual(
    ['m1', 'm2', 'm3'].map((m) => [m, 'crash-looping']),
  );
  const [observed] = entries.filter(({ kind }) => kind === 'finding-appeared');
  const notification = entries.find(({ kind }) => kind === 'watch-said');
  expect(observed).toMatchObject({ finding: 'stale-counter', incident: null });
  expect(notification).toMatchObject({ finding: 'stale-counter', incident: id });
  expect(notification?.happenedAt).toBe(observed?.happenedAt);
  const opening = entries.find(({ kind }) => kind === 'incident-opened');
  const before = entries.filter(({ incident }) => incident === null).map(({ sequence }) => sequence);
  expect(opening?.includes).toEqual(before.toSorted((a, b) => a - b));
  expect(opening?.happenedAt).toBe(new Date(bad + STEP_MS).toISOString());
  expect(entries.some(({ finding }) => finding === 'in-step')).toBe(false);
  expect(world.store.auditVerify()).toMatchObject({ ok: true });
});

test('a finding is dated by its log line, even if that is earlier than the probe', async () => {
  setUp();
  await probe(HEALTHY);
  const crashedAt = world.clock.now + 4_000;
  const line = { ...logLine('behind_fatal', 'fatal', 'level=error msg="the cluster is ahead"', 0), at: crashedAt };
  const overrides = { facts: { log: [line] } };
  const built = { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' } as const;
  const members = threeMemberSpecs(built, { m1: overrides, m2: overrides, m3: overrides });
  const observation = buildObservation({ members, rows: 402 });
  await probe(observation);
  await probe(observation);
  const entries = await loadEntries(await openIncidentWith(null));
  const first = entries.find(({ finding }) => finding === 'stale-counter');
  expect(first).toMatchObject({ kind: 'finding-appeared', happenedAt: new Date(crashedAt).toISOString(), since: null });
});

test('a log line from an earlier occurrence is not used to date the current finding', async () => {
  setUp();
  await probe(HEALTHY);
  const good = world.clock.now;
  world.clock.now += 3_600_000;
  await probe(HEALTHY);
  await probe(downgradedAll());
  const bad = world.clock.now;
  await probe(downgradedAll());
  const entries = await loadEntries(await openIncidentWith(null));
  const observed = entries.filter(({ finding }) => finding === 'stale-counter');
  expect(
    downgradedAll()
      .members.flatMap(({ facts }) => facts?.log.map(({ at }) => at) ?? [])
      .every((at) => at === null || at < good),
  ).toBe(true);
  expect(observed.map(({ happenedAt }) => happenedAt)).toEqual(observed.map(() => new Date(bad).toISOString()));
  expect(observed.every(({ since }) => since !== null)).toBe(true);
});

test.each([
  ['a recovery', 'recover prod'],
  ['a user', 'incident open prod "no member answers"'],
])('an incident opened by %s includes the results of earlier probes', async (_opener, line) => {
  setUp();
  setClusterState(HEALTHY);
  await world.type('alice', 'status prod');
  setClusterState(downgradedAll());
  await world.type('alice', 'status prod');
  const bad = world.clock.now;
  setClusterState(downgradedAll());
  const entries = await loadEntries(await openIncidentWith(line));
  const observed = entries.filter(({ kind }) => kind === 'finding-appeared');
  expect(observed.map(({ finding }) => finding)).toContain('stale-counter');
  expect(entries.filter(({ kind }) => kind === 'member-state').map(({ happenedAt }) => happenedAt)).toEqual(
    ['m1', 'm2', 'm3'].map(() => new Date(bad).toISOString()),
  );
  expect(entries.some(({ finding }) => finding === 'in-step')).toBe(false);
  expect(world.store.auditVerify()).toMatchObject({ ok: true });
});

test('every export matches the thread and marks the entries that led to the incident', async () => {
  setUp();
  await probe(HEALTHY);
  await probe(downgradedAll());
  await probe(downgradedAll());
  const id = await openIncidentWith(null);
  await world.type('alice', `incident note ${id} "the image build did it"`);
  const entries = await loadEntries(id);
  for (const format of TEXT_FORMATS) {
    await world.type('alice', `timeline ${id} --format ${format}`);
    const name = readdirSync(world.exports).find((fileName) => fileName.endsWith(`.${format}`)) ?? '';
    const file = readFileSync(join(world.exports, name), 'utf8');
    expect(READERS[format](file), format).toEqual(
      entries.map(({ sequence, happenedAt, text }) => ({ id: sequence, at: happenedAt.slice(0, 19), text })),
    );
    if (format === 'md' || format === 'html') expect(file).toContain('triggered by');
  }
});

test('an entry from before the incident was opened can be corrected like any other', async () => {
  setUp();
  setClusterState(downgradedAll());
  await world.type('alice', 'status prod');
  const id = await openIncidentWith('incident open prod "no member answers"');
  const [first] = await loadEntries(id);
  const noted = await world.type('alice', `incident note "that was the test rack" --corrects ${first?.sequence ?? 0}`);
  expect(only(noted, 'incident').incident).toBe(id);
  expect((await loadEntries(id)).find(({ sequence }) => sequence === first?.sequence)?.correctedBy).toHaveLength(1);
});

test('a recurring problem reopens the incident and includes the new observations', async () => {
  setUp();
  for (const observation of [HEALTHY, downgradedAll(), downgradedAll(), HEALTHY, HEALTHY]) await probe(observation);
  await probe(downgradedAll());
  const bad = new Date(world.clock.now).toISOString();
  await probe(downgradedAll());
  const entries = await loadEntries(await openIncidentWith(null));
  const reopened = entries.find(({ kind }) => kind === 'incident-reopened');
  const named = entries.filter(({ sequence }) => reopened?.includes?.includes(sequence));
  expect(named.filter(({ kind }) => kind === 'member-state').map(({ happenedAt }) => happenedAt)).toEqual([
    bad,
    bad,
    bad,
  ]);
  expect(world.store.auditVerify()).toMatchObject({ ok: true });
});
