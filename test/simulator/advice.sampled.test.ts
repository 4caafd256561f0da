/**
 * Follows the advice of `status` for every fault and every pair of faults, on the simulator's model in simulated time.
 * `advice.long.test.ts` follows it through the member program and the engine.
 */
import { expect, test } from 'vitest';
import { statusData } from '../../src/chat/views/status.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { planRecovery } from '../../src/planner/index.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { releaseTable } from '../../src/lxd/data/index.ts';
import { bootCluster } from '../../src/simulator/scenario-actions.ts';
import { type AdvisedCluster, type CommandResult, followAdvice } from '../support/contract/follow-advice.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { sampleCases } from '../support/runner/sampling.ts';
import { expectWorking, FAULT_CASES, injectFaults, listRepairs, type PlacedFault } from './faults.ts';
import { type FaultCase, onEachPackaging } from './faults.ts';
import { type Simulation, simulate } from './simulation.ts';
import { probeModel } from './model-probe.ts';
import { runCommand, SUCCESS } from './model-shell.ts';

const CLUSTER = aCluster();
const CASES = onEachPackaging(FAULT_CASES);

/** Plans the recovery and applies its refreshes, which is all that the version skew of these tests needs. */
function recover(simulation: Simulation, observation: ClusterObservation): CommandResult {
  const diagnosis = diagnose(observation, releaseTable);
  const cluster = { ...CLUSTER, members: observation.configured };
  const options = { strategy: null, instances: 'keep', confirmStop: null, run: null } as const;
  const planned = planRecovery({ cluster, observation, diagnosis, releases: releaseTable, ...options });
  if (planned.kind === 'refusal') return { code: 1, output: planned.reasons.map(({ code }) => code).join(' ') };
  expect(planned.plan.strategy).toBe('align-revision');
  for (const { member, call } of planned.plan.stages.flatMap(({ steps }) => steps)) {
    if (call.kind === 'refresh') simulation.refresh([member], call.revision);
  }
  return SUCCESS;
}

function createAdvisedCluster(simulation: Simulation, faults: readonly PlacedFault[]): AdvisedCluster {
  const { world } = simulation;
  let configured = CLUSTER.members;
  const observe = (): ClusterObservation => probeModel(simulation, { ...CLUSTER, members: configured });
  return {
    repairs: listRepairs(world, faults, (member, action) => {
      if (action === 'retire-member') configured = configured.filter(({ name }) => name !== member.name);
    }),
    status: async () => statusData(CLUSTER.name, diagnose(observe(), releaseTable)),
    run: async (member, command) => runCommand(simulation, member, command),
    type: async () => recover(simulation, observe()),
    settle: async () => simulation.advanceSeconds(75),
  };
}

async function resolve([, faults, packaging]: FaultCase): Promise<void> {
  const simulation = simulate({ packaging });
  bootCluster(simulation);
  injectFaults(simulation, faults);
  simulation.advanceSeconds(90);
  expect(await followAdvice(createAdvisedCluster(simulation, faults), 'shell')).not.toEqual([]);
  expectWorking(simulation.world);
}

test.for(sampleCases(CASES))('the advice resolves %s', resolve);

test('a removed member with another version is retired, and not refreshed', async () => {
  const faults: readonly PlacedFault[] = [
    ['removed member that returns', 'm3'],
    ['version skew', 'm3'],
  ];
  const simulation = simulate();
  bootCluster(simulation);
  injectFaults(simulation, faults);
  simulation.advanceSeconds(90);
  const cluster = createAdvisedCluster(simulation, faults);
  expect((await cluster.status()).remediation.map(({ action }) => action)).toEqual([
    'abort-snap-change',
    'retire-member',
  ]);
  expect((await followAdvice(cluster, 'shell')).at(-1)).toEqual(['retire-member m3']);
});
