/** Holds the simulator's links to what `npm run partitions` has measured on real members. */
import { expect, test } from 'vitest';
import { updateLeader } from '../../src/simulator/model/raft.ts';
import { listNodeRows } from '../../src/simulator/model/tables.ts';
import { bootCluster } from '../../src/simulator/scenario-actions.ts';
import { servesDatabase } from './model-readers.ts';
import { simulate } from './simulation.ts';

/** `cuts` are by source and target. m1 leads. */
function cut(cuts) {
  const simulation = simulate();
  bootCluster(simulation);
  const { world } = simulation;
  expect(world.state.leader).toBe('m1');
  for (const member of world.state.members) member.faults.cuts = cuts[member.name];
  updateLeader(world);
  return {
    ...simulation,
    listWriters: () => simulation.names.filter((name) => servesDatabase(world, simulation.member(name))),
    listSilent: () =>
      listNodeRows(world.state.database).flatMap((row) => (world.state.now - row.heartbeat > 20_000 ? row.name : [])),
  };
}

test.for([
  ['a member that cannot dial out answers heartbeats', { m3: { m1: 'drop', m2: 'drop' } }, ['m1', 'm2'], []],
  ['a member that the leader cannot dial still writes', { m1: { m3: 'drop' } }, ['m1', 'm2', 'm3'], ['m3']],
  ['a cut between followers has no symptom', { m2: { m3: 'drop' }, m3: { m2: 'drop' } }, ['m1', 'm2', 'm3'], []],
])('%s', ([, cuts, writers, silent]) => {
  const cluster = cut(cuts);
  cluster.advanceSeconds(60);
  expect([cluster.listWriters(), cluster.listSilent()]).toEqual([writers, silent]);
});

test.for([
  ['drop', []],
  ['reject', ['m2', 'm3']],
])('the survivors of a leader behind %s rules write again within 36 s', ([kind, early]) => {
  const cluster = cut({ m1: { m2: kind, m3: kind }, m2: { m1: kind }, m3: { m1: kind } });
  cluster.advanceSeconds(10);
  expect(cluster.listWriters()).toEqual(early);
  cluster.advanceSeconds(26);
  expect(cluster.listWriters()).toEqual(['m2', 'm3']);
});
