/** What a probe finds at each moment of an ordinary reload of a simulated member. */
import { expect, test } from 'vitest';
import { releaseTable } from '../../../src/lxd/data/index.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { advance } from '../../../src/simulator/model/advance.ts';
import { reloadUnit } from '../../../src/simulator/model/unit.ts';
import { bootCluster } from '../../../src/simulator/scenario-actions.ts';
import { probeModel } from '../../simulator/model-probe.ts';
import { simulate } from '../../simulator/simulation.ts';
import { aCluster } from '../../support/observation/cluster.ts';

function diagnoseReload(member: string, uptimeS: number, afterMs: number) {
  const simulation = simulate({ size: 3, pair: 'fixed', from: 'lower' });
  const { world } = simulation;
  for (const node of world.state.members) node.held = true;
  bootCluster(simulation);
  simulation.advanceSeconds(uptimeS);
  reloadUnit(world, simulation.member(member));
  advance(world, world.state.now + afterMs);
  return diagnose(probeModel(simulation, aCluster()), releaseTable);
}

test.for([
  ['m1', 90],
  ['m2', 90],
  ['m2', 10],
] as const)('no probe during a reload of %s after %i s finds a fault or advises a repair', ([name, uptimeS]) => {
  const moments = Array.from({ length: 15 }, (_, index) => diagnoseReload(name, uptimeS, index * 200));
  const kinds = moments.flatMap(({ findings }) => findings.map(({ kind }) => kind));
  const steps = moments.flatMap(({ remediation }) => remediation.filter(({ isOptional }) => !isOptional));
  expect(new Set(kinds)).toEqual(new Set(['probe-incomplete', 'in-step']));
  expect(new Set(steps.map(({ action }) => action))).toEqual(new Set(['wait']));
});
