/** What a run proved of members is on record as what a look sees is, and the next look goes on from there. */
import { expect, test } from 'vitest';
import { recordProbe } from '../../src/app/status/findings-memory.ts';
import { diagnose } from '../../src/domain/diagnosis/index.ts';
import { buildSwimlanes } from '../../src/domain/timeline/lanes.ts';
import { aSubject } from '../report/subjects.ts';
import { aCluster } from '../support/cluster.ts';
import { aRig, type Rig } from '../support/engine.ts';
import { RUN } from '../support/planning.ts';
import { RELEASES } from '../support/releases.ts';
import { whyOf } from '../support/why.ts';

const CLUSTER = aCluster();

async function look({ world, store, time }: Rig): Promise<void> {
  const observation = await world.prober.probe(CLUSTER);
  await recordProbe({ store, clock: time.clock }, CLUSTER, diagnose(observation, RELEASES), observation);
}

/** What it did from look to look, in s since the first: `crash-looping 0`. */
async function told({ store }: Rig, member: string, begun: number): Promise<readonly string[]> {
  const [lane] = buildSwimlanes(aSubject(await store.listTimeline({}), { members: [member] }));
  return (lane?.segments ?? []).map(({ state, from }) => `${state} ${(from - begun) / 1000}`);
}

/** A look, twelve seconds later a run, which then waits for heartbeats, and a minute after it the next look. */
async function aNight(after: (rig: Rig) => void = () => undefined) {
  const rig = await aRig();
  const begun = rig.time.clock.nowMs();
  await look(rig);
  rig.time.advance(12_000);
  const run = await rig.runner.start(RUN);
  expect(run.state, whyOf(run)).toBe('succeeded');
  expect(run.endedAt! - begun).toBeGreaterThan(12_000);
  const before = await told(rig, 'm2', begun);
  rig.time.advance(60_000);
  after(rig);
  await look(rig);
  return { rig, begun, before, at: (rig.time.clock.nowMs() - begun) / 1000 };
}

test('an outage ends when the run saw the member ready, whether or not somebody has looked since', async () => {
  const { rig, begun, before } = await aNight();
  expect(before).toEqual(['crash-looping 0', 'serving 12']);
  expect(await told(rig, 'm2', begun)).toEqual(before);
  const looks = await rig.store.listTimeline({ kind: 'member-state' });
  expect(looks.slice(3).map(({ text, happenedAt }) => [text, happenedAt - begun])).toEqual(
    ['m1', 'm2', 'm3'].map((name) => [`${name} serves.`, 12_000]),
  );
});

test('a look that sees again what it saw before the run tells it anew, since the run saw something else in between', async () => {
  const { rig, begun, at } = await aNight(({ world }) => {
    world.member('m2').daemon = 'crash-looping';
  });
  expect(await told(rig, 'm2', begun)).toEqual(['crash-looping 0', 'serving 12', `crash-looping ${at}`]);
  const last = (await rig.store.listTimeline({ kind: 'member-state' })).findLast(({ member }) => member === 'm2');
  expect(last).toMatchObject({ state: 'crash-looping', since: begun + 12_000 });
});

test('a look that began before the run saw the member ready does not take that back', async () => {
  const rig = await aRig();
  const begun = rig.time.clock.nowMs();
  await look(rig);
  const early = await rig.world.prober.probe(CLUSTER);
  rig.time.advance(12_000);
  await rig.runner.start(RUN);
  const late = { ...early, endedAt: rig.time.clock.nowMs() };
  await recordProbe({ store: rig.store, clock: rig.time.clock }, CLUSTER, diagnose(late, RELEASES), late);
  expect(await told(rig, 'm2', begun)).toEqual(['crash-looping 0', 'serving 12']);
});
