/** Everyday faults on simulated members, for the tests that follow Lockstep's advice. They mirror `test/tools/lab/faults.ts`. */
import { expect } from 'vitest';
import { killDaemon } from '../../src/simulator/model/advance.ts';
import { writeKeyPair } from '../../src/simulator/model/certificates.ts';
import { createKeyPair } from '../../src/simulator/model/key-pair.ts';
import { getRole } from '../../src/simulator/model/local-database.ts';
import { removeMember } from '../../src/simulator/model/membership.ts';
import { updateLeader } from '../../src/simulator/model/raft.ts';
import { listNodeRows, SPARE } from '../../src/simulator/model/tables.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import { startShutdownUnit, startSockets, startUnit } from '../../src/simulator/model/unit.ts';
import { requireMember, type World } from '../../src/simulator/model/world.ts';
import type { ScenarioActions } from '../../src/simulator/scenario-actions.ts';
import { findScenario } from '../../src/simulator/scenarios.ts';
import { FAULTS, type Fault, type ManualRepair } from '../support/contract/follow-advice.ts';

type FaultInjector = (actions: ScenarioActions, member: SimulatedMember) => void;

function stopDaemon(actions: ScenarioActions, member: SimulatedMember): void {
  actions.snapStop([member.name]);
  actions.advanceSeconds(1);
  // systemd waits 330 s for an Incus that is not ready, which is longer than a scenario's history may be.
  if (member.unit.stop?.reason === 'stop' && member.daemon?.phase !== 'stopping')
    killDaemon(actions.world, member, 'KILL');
  while (member.unit.stop !== null) actions.advanceSeconds(1);
}

/** Makes a change that LXD notices only when it starts. A daemon that was stopped stays stopped. */
function whileStopped(actions: ScenarioActions, member: SimulatedMember, change: () => void): void {
  const wasRunning = member.unit.active !== 'inactive';
  stopDaemon(actions, member);
  change();
  if (!wasRunning) return;
  startSockets(member);
  startShutdownUnit(member);
  startUnit(actions.world, member);
  actions.advanceSeconds(3);
}

function freezeDaemon({ world }: ScenarioActions, member: SimulatedMember): void {
  killDaemon(world, member, 'STOP');
}

function fillDisk(_actions: ScenarioActions, member: SimulatedMember): void {
  member.faults.freeBytes = 0;
}

function blockClusterPort({ world }: ScenarioActions, member: SimulatedMember): void {
  member.faults.firewalled = true;
  updateLeader(world);
}

function removeAddress({ world }: ScenarioActions, member: SimulatedMember): void {
  member.faults.addressLost = true;
  updateLeader(world);
}

function removePoolDirectory(actions: ScenarioActions, member: SimulatedMember): void {
  whileStopped(actions, member, () => {
    member.faults.poolMissing = true;
  });
}

function replaceCertificate(actions: ScenarioActions, member: SimulatedMember): void {
  const pair = createKeyPair({ serial: 3, notBefore: 0, notAfter: Date.parse('2099-12-31') });
  whileStopped(actions, member, () => writeKeyPair(actions.world, member, pair));
}

function damageRaftSegment(actions: ScenarioActions, member: SimulatedMember): void {
  whileStopped(actions, member, () => actions.truncateSegment(member.name));
}

/** Runs `lxc cluster remove --force` while the member is down, and starts it again. */
function removeStoppedMember(actions: ScenarioActions, member: SimulatedMember): void {
  whileStopped(actions, member, () => {
    actions.advanceSeconds(1);
    expect(removeMember(actions.world, actions.world.state, member.name)).toBe(true);
  });
}

type SimulatedFault = Fault | 'version skew' | 'expired certificate';
export type PlacedFault = readonly [fault: SimulatedFault, member: string];

interface FaultModel {
  readonly inject: FaultInjector;
  /** The manual step that resolves the fault, and the state of the member afterwards. */
  readonly repair?: readonly [ManualRepair['action'], Partial<SimulatedMember['faults']>];
}

const MODELS: Readonly<Record<SimulatedFault, FaultModel>> = {
  'version skew': {
    inject(actions, { name }) {
      actions.refresh([name], actions.builds.lower.revision);
      actions.advanceSeconds(20);
    },
  },
  'removed member that returns': { inject: removeStoppedMember, repair: ['retire-member', {}] },
  'evacuated member that is stopped': {
    inject(actions, member) {
      actions.evacuate(member.name);
      stopDaemon(actions, member);
    },
  },
  'missing pool directory': {
    inject: removePoolDirectory,
    repair: ['fix-storage-pool', { poolMissing: false }],
  },
  'wrong certificate': { inject: replaceCertificate },
  'expired certificate': {
    inject(actions) {
      findScenario('certificate-expired')?.play(actions);
      actions.advanceSeconds(5);
    },
  },
  'damaged raft segment': { inject: damageRaftSegment },
  'full disk': { inject: fillDisk, repair: ['free-disk-space', { freeBytes: 2 ** 35 }] },
  firewall: { inject: blockClusterPort, repair: ['open-cluster-port', { firewalled: false }] },
  'lost address': { inject: removeAddress, repair: ['restore-address', { addressLost: false }] },
  'stopped daemon': { inject: stopDaemon },
  'frozen daemon': { inject: freezeDaemon },
};

/** In the order of injection: faults that need a working cluster come first. */
const ALL_FAULTS: readonly SimulatedFault[] = [...FAULTS.slice(0, 2), 'version skew', ...FAULTS.slice(2)];

/** Pairs that one member cannot have: only a daemon that keeps running can be frozen, for example. */
const EXCLUSIVE: readonly (readonly [SimulatedFault, SimulatedFault])[] = [
  ['removed member that returns', 'evacuated member that is stopped'],
  ['evacuated member that is stopped', 'stopped daemon'],
  ['evacuated member that is stopped', 'frozen daemon'],
  ['version skew', 'frozen daemon'],
  ['damaged raft segment', 'frozen daemon'],
  ['stopped daemon', 'frozen daemon'],
];

function nameCase(faults: readonly PlacedFault[]): readonly [string, readonly PlacedFault[]] {
  return [faults.map(([fault, member]) => `${fault} on ${member}`).join(', '), faults];
}

/** Each fault on the leader, and each pair on one member and on two. The latter usually costs the cluster its quorum. */
export const FAULT_CASES = ALL_FAULTS.flatMap((first, index): readonly (readonly PlacedFault[])[] => [
  // LXD's first member cannot simply discard its database, so only `resync` repairs it.
  [[first, first === 'damaged raft segment' ? 'm2' : 'm1']],
  ...ALL_FAULTS.slice(index + 1).flatMap((second) => {
    const isExclusive = EXCLUSIVE.some(([a, b]) => a === first && b === second);
    return (isExclusive ? ['m2'] : ['m2', 'm3']).map((member): readonly PlacedFault[] => [
      [first, 'm3'],
      [second, member],
    ]);
  }),
]).map(nameCase);

/** Faults for which the advice has no shell commands but names an operation, and pairs that need two operations. */
export const OPERATION_CASES = (
  [
    [['damaged raft segment', 'm1']],
    [['expired certificate', 'm1']],
    [
      ['expired certificate', 'm1'],
      ['stopped daemon', 'm2'],
    ],
    [
      ['wrong certificate', 'm3'],
      ['damaged raft segment', 'm3'],
    ],
    [
      ['damaged raft segment', 'm3'],
      ['stopped daemon', 'm2'],
    ],
  ] satisfies (readonly PlacedFault[])[]
).map(nameCase);

export type FaultCase = readonly [name: string, faults: readonly PlacedFault[], packaging: 'snap-lxd' | 'deb-incus'];

/** Returns each case for each packaging. Only the simulated snap can change its version. */
export function onEachPackaging(cases: typeof FAULT_CASES): readonly FaultCase[] {
  const withoutSkew = cases.filter(([, faults]) => faults.every(([fault]) => fault !== 'version skew'));
  return [
    ...cases.map(([name, faults]): FaultCase => [name, faults, 'snap-lxd']),
    ...withoutSkew.map(([name, faults]): FaultCase => [`${name} with Incus`, faults, 'deb-incus']),
  ];
}

export function injectFaults(actions: ScenarioActions, faults: readonly PlacedFault[]): void {
  for (const [fault, name] of faults) MODELS[fault].inject(actions, actions.member(name));
}

/** For `retire-member`, `onRepair` must take the member out of Lockstep's configuration. */
export function listRepairs(
  world: World,
  faults: readonly PlacedFault[],
  onRepair: (member: SimulatedMember, action: ManualRepair['action']) => void,
): readonly ManualRepair[] {
  return faults.flatMap(([fault, name]) => {
    const { repair } = MODELS[fault];
    if (repair === undefined) return [];
    const [action, repaired] = repair;
    const perform = (): void => {
      const member = requireMember(world.state, name);
      Object.assign(member.faults, repaired);
      updateLeader(world);
      onRepair(member, action);
    };
    // A removed member whose LXD is already stopped only has to leave the configuration.
    const actions = action === 'retire-member' ? ([action, 'edit-configuration'] as const) : [action];
    return actions.map((one) => ({ action: one, member: name, perform }));
  });
}

/** Checks the model itself, so that a wrong "healthy" cannot pass. */
export function expectWorking({ state }: World): void {
  const members = state.members.filter(({ name }) => listNodeRows(state.database).some((row) => row.name === name));
  expect(state.splits).toEqual([]);
  expect(new Set(members.map(({ daemon }) => daemon?.certificate?.fingerprint)).size).toBe(1);
  for (const member of members) {
    expect(member.daemon, member.name).toMatchObject({ phase: 'serving' });
    expect(member.daemon?.frozen, member.name).not.toBe(true);
    const isReplica = getRole(state.log.configuration, member) !== SPARE;
    if (isReplica) expect(member.daemon?.log?.index, `the raft log of ${member.name}`).toBe(state.log.index);
    const { firewalled, addressLost, poolMissing, freeBytes } = member.faults;
    expect([firewalled, addressLost, poolMissing, freeBytes === 0], member.name).not.toContain(true);
  }
  expect(new Set(members.map(({ revision }) => revision)).size).toBe(1);
  expect(listNodeRows(state.database).map((row) => row.state)).toEqual(members.map(() => 0));
}
