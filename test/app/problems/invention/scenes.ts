/** The clusters of which Lockstep loses sight: the simulator's scenarios and faults, and the fault corpus. */
import { err, ok } from '../../../../src/domain/common/result.ts';
import { runDiagnosisRules } from '../../../../src/domain/diagnosis/index.ts';
import { FINDING_KINDS } from '../../../../src/domain/finding/finding-kinds.ts';
import type { MaintenanceObservation } from '../../../../src/domain/observation/maintenance-facts.ts';
import type { ClusterObservation } from '../../../../src/domain/observation/observation.ts';
import type { RaftLogObservation } from '../../../../src/domain/observation/raft-log.ts';
import type { ReleaseTable } from '../../../../src/domain/observation/release.ts';
import { releaseTable } from '../../../../src/lxd/data/index.ts';
import type { ProbeParts } from '../../../../src/lxd/parse/part.ts';
import { bootCluster } from '../../../../src/simulator/scenario-actions.ts';
import { findScenario, SCENARIOS } from '../../../../src/simulator/scenarios.ts';
import { FAULT_CORPUS, PACKAGING_FAULTS } from '../../../domain/fault-corpus.ts';
import { probeModel } from '../../../simulator/model-probe.ts';
import { readMaintenanceFacts, readRaftLog, readRemovalFacts } from '../../../simulator/model-readers.ts';
import { addServices } from '../../../simulator/model-services.ts';
import { simulate, type Simulation } from '../../../simulator/simulation.ts';
import { aCluster } from '../../../support/observation/cluster.ts';
import { buildInstance, buildMaintenance, buildWorkload } from '../../../support/observation/maintenance.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { createHosts, hasSsh } from '../../../tools/explorer/hosts.ts';
import { FAULTS } from '../simulated.ts';

/** Everything that Lockstep has read from a cluster. */
export interface Scene {
  readonly observation: ClusterObservation;
  readonly releases: ReleaseTable;
  /** What the members have read for the stop gate, and for the removal of the last member. */
  readonly maintenance: MaintenanceObservation;
  readonly raftLogs?: RaftLogObservation;
  /** The parts of each member's probe, if it is simulated. */
  readonly parts?: ReadonlyMap<string, ProbeParts>;
}

export interface SceneSource {
  readonly name: string;
  readonly build: () => Scene;
}

function observe(simulation: Simulation): Scene {
  const { world, names } = simulation;
  const parts = new Map<string, ProbeParts>();
  const observation = probeModel(simulation, aCluster({ members: names }), hasSsh, (own, member) =>
    parts.set(member, new Map([...(parts.get(member) ?? []), ...own])),
  );
  const reached = world.state.members.filter(hasSsh);
  const maintenance = reached.map((member) => ({
    member: member.name,
    facts: ok(readMaintenanceFacts(world, member)),
    removal: readRemovalFacts(world, member, names.at(-1)),
  }));
  const raftLogs = reached.map((member) => ({ member: member.name, log: readRaftLog(world, member) }));
  return { observation, releases: releaseTable, maintenance, raftLogs, parts };
}

function playScenario(name: string, packaging?: 'deb-incus'): Scene {
  const { play, size, pair, from } = findScenario(name);
  const simulation = simulate({ size, pair, from, ...(packaging && { packaging }) });
  bootCluster(simulation);
  play(simulation);
  return observe(simulation);
}

function playFault(start: (world) => unknown): Scene {
  const simulation = createHosts({ seed: 1, size: 3, series: '5.21', hasHealing: false });
  start({ simulation, services: addServices(simulation), sight: {} });
  simulation.advanceSeconds(120);
  return observe(simulation);
}

/** Each member that is ready runs one container that an evacuation would move. */
function fromCorpus(observation: ClusterObservation): Scene {
  const [{ facts: idle }] = buildMaintenance();
  const members = observation.members.map(({ member }) => ({ ...buildWorkload().members[0], name: member }));
  const workload = ok(buildWorkload({ members, instances: [buildInstance()] }));
  const maintenance = observation.members.map(({ member, facts }) => ({
    member,
    facts: facts?.ready === 'ready' ? ok({ ...idle.value, workload }) : err('no answer'),
  }));
  return { observation, releases: RELEASES, maintenance };
}

const EXEMPT_SCENARIOS = {
  large: 'It is a healthy cluster that only costs more time.',
  'mixed-binaries': 'The model in this process lacks its third build. The fault corpus has the same fault.',
};

export const SIMULATED_SCENES: readonly SceneSource[] = [
  ...SCENARIOS.filter(({ name }) => !(name in EXEMPT_SCENARIOS)).map(({ name }) => ({
    name,
    build: () => playScenario(name),
  })),
  ...['healthy', 'member-stopped', 'member-dead'].map((name) => ({
    name: `${name} on Incus`,
    build: () => playScenario(name, 'deb-incus'),
  })),
  { name: 'healthy with Ceph and OVN', build: () => playFault(() => undefined) },
  ...Object.entries(FAULTS).map(([name, { start }]) => ({ name, build: () => playFault(start) })),
];

/** For each kind of finding, the entry of the corpus that has it with the fewest other findings. */
export function listCorpusScenes(): readonly SceneSource[] {
  const entries = [...FAULT_CORPUS, ...PACKAGING_FAULTS]
    .filter(({ members }) => members.length > 0)
    .map((observation) => ({ observation, findings: runDiagnosisRules(observation, RELEASES).findings }))
    .toSorted((a, b) => a.findings.length - b.findings.length);
  return FINDING_KINDS.flatMap((name) => {
    const entry = entries.find(({ findings }) => findings.some(({ kind }) => kind === name));
    return entry === undefined ? [] : [{ name: `the finding ${name}`, build: () => fromCorpus(entry.observation) }];
  });
}
