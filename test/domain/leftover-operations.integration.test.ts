/** A row in the table `operations` whose operation has ended, because the daemon could not delete it. */
import { expect, test } from 'vitest';
import { updateLeader } from '../../src/simulator/model/raft.ts';
import { killInstance, submitRequest } from '../../src/simulator/model/user-requests.ts';
import { booted } from '../simulator/cluster-setups.ts';
import { type AlterParts, probeModel } from '../simulator/model-probe.ts';
import type { Simulation } from '../simulator/simulation.ts';
import { advanceBy } from '../support/decisions/problem-record.ts';
import { aCluster } from '../support/observation/cluster.ts';

/** A move from m2 to m3 ends while the cluster has no database. */
function createLeftovers(): Simulation {
  const simulation = booted();
  const { world } = simulation;
  submitRequest(world, { kind: 'stop', instance: 'web2', durationMs: 1000 });
  simulation.advanceSeconds(1);
  submitRequest(world, { kind: 'move', instance: 'web2', target: 'm3', durationMs: 5000 });
  for (const firewalled of [true, false]) {
    for (const { faults } of world.state.members) faults.firewalled = firewalled;
    updateLeader(world);
    simulation.advanceSeconds(60);
  }
  return simulation;
}

/** Returns the findings of a second probe, which follows the change. */
function listFindingsAfter(simulation: Simulation, change: () => void, alter?: AlterParts): readonly string[] {
  const { record } = advanceBy(probeModel(simulation, aCluster(), undefined, alter));
  change();
  const { diagnosis } = advanceBy(probeModel(simulation, aCluster(), undefined, alter), record);
  return diagnosis.findings
    .filter(({ kind }) => kind !== 'in-step')
    .map(({ kind, members }) => `${kind} ${members.join()}`);
}

test('is not reported as stuck', () => {
  const simulation = createLeftovers();
  expect(listFindingsAfter(simulation, () => simulation.advanceSeconds(7300))).toEqual([]);
});

test('does not excuse an instance that has died on another member', () => {
  const simulation = createLeftovers();
  const member = simulation.member('m1');
  expect(listFindingsAfter(simulation, () => killInstance(simulation.world, member, member.instances[0]))).toEqual([
    'instance-down m1',
  ]);
});

test('does not hide a later operation of the same type that is stuck', () => {
  const simulation = createLeftovers();
  submitRequest(simulation.world, { kind: 'create', instance: 'app1', target: 'm3', pool: 'local', durationMs: 1e9 });
  expect(listFindingsAfter(simulation, () => simulation.advanceSeconds(7300))).toEqual(['operation-stuck m3']);
});

test('counts as an operation if the daemon was not asked, as by an older member program', () => {
  const simulation = createLeftovers();
  const wait = (): void => simulation.advanceSeconds(7300);
  expect(listFindingsAfter(simulation, wait, (parts) => parts.delete('own-operations'))).toEqual([
    'operation-stuck m2',
    'operation-stuck m3',
  ]);
});
