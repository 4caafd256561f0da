/** Tests how often a gated stage probes the cluster. */
import { expect, test } from 'vitest';
import { createEngineFixture } from '../support/engine/engine-fixture.ts';
import { buildRaft } from '../support/observation/maintenance.ts';
import { RUN } from '../support/decisions/planning.ts';

test("the steps of a stage share one probe, so that none waits on its member behind the others' probes", async () => {
  const { runner, world, failpoints, time, run } = await createEngineFixture({
    daemon: 'stopped',
    operation: { name: 'restart', members: [], options: {} },
    prepare(cluster) {
      for (const member of cluster.members)
        Object.assign(member, { row: 387, facts: { raft: buildRaft('voter', 'voter', 'voter') } });
    },
  });
  const { probe } = world.prober;
  let probes = 0;
  world.prober.probe = async () => {
    probes += 1;
    await time.timers.sleep(1_000);
    return probe();
  };
  const probesBeforeStart: number[] = [];
  failpoints.arm('before-running', () => {
    probes = 0;
  });
  failpoints.arm('before-intent', (step) => {
    if (step.id.endsWith('start')) probesBeforeStart.push(probes);
  });
  await runner.start(RUN);
  expect((await run()).state).toBe('succeeded');
  expect(probesBeforeStart).toEqual([1, 1, 1]);
});

test.for([
  { closedProbes: 1, state: 'succeeded' },
  { closedProbes: 2, state: 'paused' },
])('a probe that outlasts the wait is repeated once: $closedProbes closed, $state', async ({ closedProbes, state }) => {
  const { runner, world, time, run } = await createEngineFixture({
    daemon: 'serving',
    operation: { name: 'restart', members: [], options: {} },
    prepare(cluster) {
      for (const member of cluster.members)
        Object.assign(member, { row: 387, facts: { raft: buildRaft('voter', 'voter', 'voter') } });
    },
  });
  const waitS = Math.max(...(await run()).plan.stages.map(({ gate }) => gate?.waitS ?? 0));
  world.onExec = (call) => {
    if (call === 'await-ready@m1') world.member('m3').daemon = 'stopped';
  };
  const { probe } = world.prober;
  let slowProbes = 0;
  world.prober.probe = async () => {
    if (world.member('m3').daemon !== 'stopped') return probe();
    if (++slowProbes > closedProbes) world.member('m3').daemon = 'serving';
    await time.timers.sleep((waitS + 1) * 1000);
    return probe();
  };
  await runner.start(RUN);
  expect((await run()).state).toBe(state);
  expect(slowProbes).toBe(2);
});
