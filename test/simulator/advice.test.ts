/**
 * Follows the advice of `status` for every fault and every pair of faults, on the simulator's model in simulated time.
 * `advice.long.test.ts` follows it through the member program and the engine.
 */
import { expect, test } from 'vitest';
import { statusData } from '../../src/chat/views/status.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { planRecovery } from '../../src/domain/planner/index.ts';
import { diagnose } from '../../src/domain/planner/triage.ts';
import { releaseTable } from '../../src/lxd/data/index.ts';
import { STEP_TYPES } from '../../src/lxd/steps/index.ts';
import { GLOBAL_DIR } from '../../src/simulator/model/raft-log.ts';
import { COMMON_DIR } from '../../src/simulator/model/world.ts';
import { bootCluster } from '../../src/simulator/scenario-actions.ts';
import { type AdvisedCluster, type CommandResult, followAdvice } from '../contract/follow-advice.ts';
import { aCluster } from '../support/cluster.ts';
import { sampleCases } from '../support/long.ts';
import { expectWorking, FAULT_CASES, injectFaults, INSPECTION, listRepairs, type PlacedFault } from './faults.ts';
import { callTool, startModelProbe } from './model-probe.ts';
import { type Simulation, simulate } from './simulation.ts';

const CLUSTER = aCluster();
const SUCCESS: CommandResult = { code: 0, output: '' };
/** An operator gives up on a command after this long. */
const COMMAND_TIMEOUT_S = 120;
const COPY_FILES = /^ssh \S+(\d) sudo tar -C \/(\S+) -cf - (.+) \| ssh \S+(\d) sudo tar -C \/\2 -xf -$/;

/** Runs one command without `&&`. The few commands that work on files are interpreted, and the others are fake tools. */
function runSimpleCommand(simulation: Simulation, name: string, command: string): CommandResult {
  const { world } = simulation;
  const member = simulation.member(name);
  const disk = world.disk(member);
  if (INSPECTION.test(command)) return SUCCESS;
  if (command === `echo crashed | sudo tee /${COMMON_DIR}/state`) {
    if (member.faults.freeBytes === 0) return { code: 1, output: 'No space left on device' };
    disk.write(`${COMMON_DIR}/state`, 'crashed\n');
    return SUCCESS;
  }
  if (command.startsWith('sudo mv ') && command.includes(` /${GLOBAL_DIR} `)) {
    for (const file of disk.list(GLOBAL_DIR)) disk.remove(`${GLOBAL_DIR}/${file}`);
    return SUCCESS;
  }
  const expanded = command.replace(/\$\(sudo cat \/(\S+)\)/, (_, path: string) => disk.read(path)?.trim() ?? '');
  const words = (expanded.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''));
  const reply = callTool(world, member, words[0] === 'sudo' ? words.slice(1) : words);
  for (let seconds = 0; seconds < COMMAND_TIMEOUT_S; seconds += 1) {
    const result = typeof reply === 'function' ? reply() : reply;
    if (result !== null) return { code: result.code, output: result.out + result.err };
    simulation.advanceSeconds(1);
  }
  return { code: null, output: 'the command hangs' };
}

function runCommand(simulation: Simulation, name: string | null, line: string): CommandResult {
  if (name === null) {
    const [, from, directory, files, to] = COPY_FILES.exec(line) ?? [];
    if (files === undefined) return { code: 127, output: 'not supported on the workstation' };
    for (const path of files.split(' ').map((file) => `${directory}/${file}`)) {
      simulation.world.disk(simulation.member(`m${to}`)).write(path, simulation.file(`m${from}`, path) ?? '');
    }
    return SUCCESS;
  }
  for (const command of line.split(' && ')) {
    const result = runSimpleCommand(simulation, name, command);
    if (result.code !== 0) return result;
  }
  return SUCCESS;
}

/** Plans the recovery and applies its refreshes, which is all that the version skew of these tests needs. */
function recover(simulation: Simulation, observation: ClusterObservation): CommandResult {
  const diagnosis = diagnose(observation, releaseTable);
  const cluster = { ...CLUSTER, members: observation.configured };
  const options = { strategy: null, instances: 'keep', confirmStop: null, run: null } as const;
  const planned = planRecovery({ cluster, observation, diagnosis, releases: releaseTable, ...options }, STEP_TYPES);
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
  const observe = (): ClusterObservation => {
    const at = world.state.now;
    const probes = configured.map((member) => ({
      member,
      finish: startModelProbe(world, simulation.member(member.name)),
    }));
    simulation.advanceSeconds(1);
    const members = probes.map(({ member: { name, host, port }, finish }) => {
      return { member: name, host, port, at, reach: { kind: 'answered' }, facts: finish() } as const;
    });
    return { cluster: CLUSTER.name, configured, startedAt: at, endedAt: at, members };
  };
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

async function resolve([, faults]: (typeof FAULT_CASES)[number]): Promise<void> {
  const simulation = simulate();
  bootCluster(simulation);
  injectFaults(simulation, faults);
  simulation.advanceSeconds(90);
  expect(await followAdvice(createAdvisedCluster(simulation, faults), 'shell')).not.toEqual([]);
  expectWorking(simulation.world);
}

/** A refresh on a removed member waits for LXD forever, and so does its undo. The advice to abort it does not help. */
const UNRESOLVED = 'removed member that returns on m3, version skew on m3';

test.for(sampleCases(FAULT_CASES.filter(([name]) => name !== UNRESOLVED)))(
  'the advice resolves %s',
  { tags: 'sampled' },
  resolve,
);

test.for(FAULT_CASES.filter(([name]) => name === UNRESOLVED))('the advice does not yet resolve %s', (unresolved) =>
  expect(resolve(unresolved)).rejects.toThrow('not healthy after 3 rounds'),
);
