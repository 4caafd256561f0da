/** Starting states and helpers shared by the tests of the simulated cluster. */
import { expect } from 'vitest';
import { startSockets, startUnit } from '../../src/simulator/model/unit.ts';
import { bootCluster } from '../../src/simulator/scenario-actions.ts';
import { simulate } from './simulation.ts';
import type { Simulation, SimulationOptions } from './simulation.ts';

export const STATE_FILE = 'var/snap/lxd/common/state';
export const LOG_FILE = 'var/snap/lxd/common/lxd/logs/lxd.log';
export const ALL = ['m1', 'm2', 'm3'];

export function booted(options: SimulationOptions = {}): Simulation {
  const simulation = simulate(options);
  bootCluster(simulation);
  expect(simulation.phases().slice(0, 3)).toEqual(['serving', 'serving', 'serving']);
  return simulation;
}

export function downgraded(options: SimulationOptions = {}): Simulation {
  const simulation = booted(options);
  simulation.refresh(simulation.names, simulation.builds.lower.revision);
  simulation.advanceSeconds(20);
  return simulation;
}

export function listImpactEvents(simulation: Simulation, name: string): readonly string[] {
  return simulation.member(name).impact.map(({ event }) => event.split(' ')[0] ?? '');
}

export function startTogether(simulation: Simulation, names: readonly string[]): void {
  for (const name of names) {
    startSockets(simulation.member(name));
    startUnit(simulation.world, simulation.member(name));
  }
}
