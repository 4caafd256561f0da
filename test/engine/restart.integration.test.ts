/** Tests stage gates and crash recovery with a rolling restart. */
import { expect, test } from 'vitest';
import { FAILPOINTS } from '../../src/engine/failpoints.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { buildRaft } from '../support/observation/maintenance.ts';
import { RUN } from '../support/decisions/planning.ts';

const RETRY = { run: RUN, verdict: 'retry', step: null, member: null, by: 'bob' } as const;

function createRestartFixture(): Promise<EngineFixture> {
  return createEngineFixture({
    daemon: 'serving',
    operation: { name: 'restart', members: [], options: {} },
    prepare(world) {
      for (const member of world.members)
        Object.assign(member, { row: 387, facts: { raft: buildRaft('voter', 'voter', 'voter') } });
    },
  });
}

function listReloads({ world }: EngineFixture): readonly number[] {
  return world.members.map(({ reloads = 0 }) => reloads);
}

/** Stops m3 while the run waits for m1, so that reloading m2 would cost the quorum. */
function loseLastMember({ world }: EngineFixture): void {
  world.onExec = (call) => {
    if (call === 'await-ready@m1') world.member('m3').daemon = 'stopped';
  };
}

test('reloads each member once, and waits for it before the next', async () => {
  const { runner, world, run } = await createRestartFixture();
  await runner.start(RUN);
  expect((await run()).state).toBe('succeeded');
  const steps = ['record-instances', 'reload', 'await-ready', 'compare-instances'];
  expect(world.sent).toEqual(['m1', 'm2', 'm3'].flatMap((member) => steps.map((step) => `${step}@${member}`)));
});

test('probes again before a reload, however quick the record of the instances was', async () => {
  const fixture = await createRestartFixture();
  fixture.world.onExec = (call) => {
    if (call === 'record-instances@m2') fixture.world.member('m3').daemon = 'stopped';
  };
  await fixture.runner.start(RUN);
  expect((await fixture.run()).state).toBe('paused');
  expect(listReloads(fixture)).toEqual([1, 0, 0]);
});

test('pauses at a gate that stays closed, and continues on a retry once it is open', async () => {
  const fixture = await createRestartFixture();
  loseLastMember(fixture);
  await fixture.runner.start(RUN);
  const paused = await fixture.run();
  expect(paused.state).toBe('paused');
  expect(paused.explanation?.[0]).toMatchObject({ code: 'gate-closed', reasons: [{ code: 'not-ok-to-stop' }] });
  expect(listReloads(fixture)).toEqual([1, 0, 0]);

  await fixture.runner.resume(RETRY);
  await fixture.runner.settled(RUN);
  expect(listReloads(fixture)).toEqual([1, 0, 0]);

  fixture.world.member('m3').daemon = 'serving';
  await fixture.runner.resume(RETRY);
  await fixture.runner.settled(RUN);
  expect((await fixture.run()).state).toBe('succeeded');
  expect(listReloads(fixture)).toEqual([1, 1, 1]);
});

test('waits at a gate that opens in time, and says for what meanwhile', async () => {
  const fixture = await createRestartFixture();
  const { world } = fixture;
  loseLastMember(fixture);
  const { probe } = world.prober;
  const shown: unknown[] = [];
  let closedProbes = 0;
  world.prober.probe = async () => {
    shown.push((await fixture.run()).explanation);
    if (world.member('m3').daemon === 'stopped' && ++closedProbes > 5) world.member('m3').daemon = 'serving';
    return probe();
  };
  await fixture.runner.start(RUN);
  expect(closedProbes).toBe(6);
  expect(shown.findLast(Boolean)).toMatchObject([{ code: 'gate-waits', reasons: [{ code: 'not-ok-to-stop' }] }]);
  expect(shown.at(-1)).toBeNull();
  expect((await fixture.run()).state).toBe('succeeded');
});

test('asks the gate again before it repeats a step that was lost', async () => {
  const fixture = await createRestartFixture();
  const { world } = fixture;
  world.injectFault('reload', 'm1', { kind: 'lost', effect: false });
  world.onExec = (call) => {
    if (call === 'look reload@m1') world.member('m3').daemon = 'stopped';
  };
  await fixture.runner.start(RUN);
  expect((await fixture.run()).explanation?.[0]?.code).toBe('gate-closed');
  expect(listReloads(fixture)).toEqual([0, 0, 0]);
});

test('asks the gate again after a crash between the intent and the step', async () => {
  const fixture = await createRestartFixture();
  await fixture.startAndCrashAt('after-intent', 2);
  fixture.world.member('m3').daemon = 'stopped';
  await fixture.restart().reconcile();
  expect((await fixture.run()).explanation?.[0]?.code).toBe('gate-closed');
  expect(listReloads(fixture)).toEqual([0, 0, 0]);
});

const STEP_FAILPOINTS = ['before-intent', 'after-intent', 'after-exec', 'after-outcome'] as const;
const RUN_FAILPOINTS = FAILPOINTS.filter((place) => /marker|running|verify|end/.test(place));

test.for([
  ...STEP_FAILPOINTS.flatMap((place) => [1, 2, 3, 4, 6, 10, 11, 12].map((nth) => [place, nth] as const)),
  ...RUN_FAILPOINTS.map((place) => [place, 1] as const),
])('reloads no member twice after a crash at %s number %i', async ([place, nth]) => {
  const fixture = await createRestartFixture();
  await fixture.startAndCrashAt(place, nth);
  await fixture.restart().reconcile();
  expect((await fixture.run()).state).toBe('succeeded');
  expect(listReloads(fixture)).toEqual([1, 1, 1]);
});
