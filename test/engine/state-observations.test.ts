/**
 * Tests that member states observed by a run are recorded in the timeline like probe results, and that later probes
 * continue from them.
 */
import { expect, test } from 'vitest';
import { recordProbe } from '../../src/app/problems/record-probe.ts';
import { buildSwimlanes } from '../../src/domain/incident/swimlanes.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { aSubject } from '../report/subjects.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';
import { RUN } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';

const CLUSTER = aCluster();

async function probeAndRecord({ world, store, time }: EngineFixture): Promise<void> {
  const observation = await world.prober.probe();
  await recordProbe(
    { store, clock: time.clock, releases: RELEASES },
    CLUSTER,
    diagnose(observation, RELEASES),
    observation,
  );
}

/** Returns the member's state changes as `state seconds`, counted from the first probe, such as `crash-looping 0`. */
async function listStateChanges({ store }: EngineFixture, member: string, startMs: number): Promise<readonly string[]> {
  const [lane] = buildSwimlanes(aSubject(store.listTimeline({}), { members: [member] }));
  return (lane?.segments ?? []).map(({ state, from }) => `${state} ${(from - startMs) / 1000}`);
}

/** Probes the cluster, starts a run 12 s later, and probes again a minute after the run has ended. */
async function playRecovery(after: (fixture: EngineFixture) => void = () => undefined) {
  const fixture = await createEngineFixture();
  const startMs = fixture.time.clock.nowMs();
  await probeAndRecord(fixture);
  fixture.time.advance(12_000);
  const run = await fixture.runner.start(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  expect(run.endedAt! - startMs).toBeGreaterThan(12_000);
  const before = await listStateChanges(fixture, 'm2', startMs);
  fixture.time.advance(60_000);
  after(fixture);
  await probeAndRecord(fixture);
  return { fixture, startMs, before, at: (fixture.time.clock.nowMs() - startMs) / 1000 };
}

test('an outage ends when the run sees the member ready, with or without a later probe', async () => {
  const { fixture, startMs, before } = await playRecovery();
  expect(before).toEqual(['crash-looping 0', 'serving 12']);
  expect(await listStateChanges(fixture, 'm2', startMs)).toEqual(before);
  const stateEntries = fixture.store.listTimeline({ kind: 'member-state' });
  expect(stateEntries.slice(3).map(({ text, happenedAt }) => [text, happenedAt - startMs])).toEqual(
    ['m1', 'm2', 'm3'].map((name) => [`${name} is online.`, 12_000]),
  );
});

test('a probe records the earlier state again if the run observed a different state in between', async () => {
  const { fixture, startMs, at } = await playRecovery(({ world }) => {
    world.member('m2').daemon = 'crash-looping';
  });
  expect(await listStateChanges(fixture, 'm2', startMs)).toEqual([
    'crash-looping 0',
    'serving 12',
    `crash-looping ${at}`,
  ]);
  const last = fixture.store.listTimeline({ kind: 'member-state' }).findLast(({ member }) => member === 'm2');
  expect(last).toMatchObject({ state: 'crash-looping', since: startMs + 12_000 });
});

test('a probe that began before the run saw the member ready does not override that observation', async () => {
  const fixture = await createEngineFixture();
  const startMs = fixture.time.clock.nowMs();
  await probeAndRecord(fixture);
  const early = await fixture.world.prober.probe();
  fixture.time.advance(12_000);
  await fixture.runner.start(RUN);
  const late = { ...early, endedAt: fixture.time.clock.nowMs() };
  await recordProbe(
    { store: fixture.store, clock: fixture.time.clock, releases: RELEASES },
    CLUSTER,
    diagnose(late, RELEASES),
    late,
  );
  expect(await listStateChanges(fixture, 'm2', startMs)).toEqual(['crash-looping 0', 'serving 12']);
});

test('nor does it if an overlapping probe has been recorded in between', async () => {
  const fixture = await createEngineFixture();
  const startMs = fixture.time.clock.nowMs();
  await probeAndRecord(fixture);
  const early = await fixture.world.prober.probe();
  fixture.time.advance(12_000);
  await fixture.runner.start(RUN);
  await probeAndRecord(fixture);
  const late = { ...early, endedAt: fixture.time.clock.nowMs() };
  await recordProbe(
    { store: fixture.store, clock: fixture.time.clock, releases: RELEASES },
    CLUSTER,
    diagnose(late, RELEASES),
    late,
  );
  expect(await listStateChanges(fixture, 'm2', startMs)).toEqual(['crash-looping 0', 'serving 12']);
});
