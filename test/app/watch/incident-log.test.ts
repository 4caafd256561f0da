/** The last log lines in an incident that monitoring opens. */
import { expect, onTestFinished, test } from 'vitest';
import { watchOnce, type CachedWatchState } from '../../../src/app/watch/watch-once.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { buildCrashLoopLog, createFakeReader } from '../../support/engine/fake-reader.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { createWorld } from '../world.ts';

const CLUSTER = { ...aCluster(), watchEveryMs: 60_000 };
const withDaemons = (m2: 'serving' | 'stopped', m3: 'serving' | 'stopped' = 'serving'): ClusterObservation =>
  buildObservation({ members: threeMemberSpecs({}, { m2: { daemon: m2 }, m3: { daemon: m3 } }) });

test('the log is read once when the incident opens, and again when it reopens', async () => {
  const world = createWorld({ observation: withDaemons('serving'), clusters: [CLUSTER] });
  onTestFinished(() => world.close());
  const reader = createFakeReader({ log: buildCrashLoopLog(2) });
  let watched: CachedWatchState = { state: INITIAL_WATCH_STATE, writtenAt: null };
  async function probeThrice(observation: ClusterObservation): Promise<void> {
    for (let round = 0; round < 3; round += 1) {
      world.clock.now += 1000;
      world.observation = { ...observation, startedAt: world.clock.now, endedAt: world.clock.now };
      watched = await watchOnce({ ...world.deps, reader }, CLUSTER, { on: true, mutedUntil: null, by: null }, watched);
    }
  }

  await probeThrice(withDaemons('stopped'));
  await probeThrice(withDaemons('stopped', 'stopped'));
  expect(reader.requests).toEqual(['log m2']);
  await probeThrice(withDaemons('serving'));
  await probeThrice(withDaemons('serving', 'stopped'));
  const [incident, ...others] = world.store.listIncidents({});
  expect(others).toEqual([]);
  const notes = world.store.listTimeline({ kind: 'note' }).filter(({ member }) => member !== null);
  expect(notes).toMatchObject([
    { incident: incident?.id, member: 'm2', evidence: expect.stringContaining('version is behind') },
    { incident: incident?.id, member: 'm3' },
  ]);
  // The alert is the one reply in the thread.
  for (const { sequence } of notes) expect(world.store.listCards({ kind: 'timeline-entry', sequence })).toEqual([]);
});
