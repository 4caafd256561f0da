/** The simulated cluster of a story, and the faults of its hosts. */
import { SITE_CHECK_NAMES } from '../../../src/domain/observation/maintenance-facts.ts';
import { killDaemon } from '../../../src/simulator/model/advance.ts';
import { isConnected, isPoweredOff } from '../../../src/simulator/model/network.ts';
import { updateLeader } from '../../../src/simulator/model/raft.ts';
import { closeLog, listClosedSegments } from '../../../src/simulator/model/raft-log.ts';
import { offerPackages } from '../../../src/simulator/model/packages.ts';
import { powerOn, REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import type { SimulatedMember } from '../../../src/simulator/model/types.ts';
import { bootCluster } from '../../../src/simulator/scenario-actions.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { addBadUpdate, selectOldKernel } from '../../simulator/bad-updates.ts';
import { installSiteCheck } from '../../simulator/model-site-checks.ts';
import { changeStagedPackages } from '../../simulator/model-updates.ts';
import { type Simulation, type SimulationOptions, simulate } from '../../simulator/simulation.ts';
import type { HostFault, HostSetup, Story } from './story.ts';
import { callTool } from '../../simulator/model-probe.ts';

/** An installation or a site check outlasts its first call, so that a fault can come while it runs. */
const SLOW_STEP_S = 25;

const withoutSsh = new WeakSet<SimulatedMember>();

/** Each member has one instance on shared storage and one on its own disk. */
export function createHosts(
  { seed, size, series, hasHealing, yieldsToOldLeader, hosts = {}, badUpdate }: Story,
  builds: SimulationOptions = {},
): Simulation {
  const product = { incus: { packaging: 'deb-incus' }, '5.21.5': { pair: 'fixed' } }[series] ?? { series };
  const simulation = simulate({
    seed,
    size,
    ...product,
    ...builds,
    timing: { stopShutdownMs: 540_000, installMs: SLOW_STEP_S * 1000 },
  });
  for (const { instances, faults } of simulation.world.state.members) {
    instances[0].devices = { root: { type: 'disk', path: '/', pool: 'remote' } };
    faults.yieldsToOldLeader = yieldsToOldLeader;
  }
  bootCluster(simulation);
  simulation.sql(`INSERT INTO storage_pools (id, name, driver, state) VALUES (2, 'remote', 'ceph', 1);
    INSERT INTO storage_pools_nodes (storage_pool_id, node_id, state) SELECT 2, id, 1 FROM nodes`);
  if (hasHealing) simulation.sql(`INSERT INTO config (key, value) VALUES ('cluster.healing_threshold', '60')`);
  for (const [name, setup] of Object.entries(hosts)) setUpHost(simulation, simulation.member(name), setup);
  if (badUpdate !== undefined)
    for (const member of simulation.world.state.members) addBadUpdate(simulation.world, member, badUpdate);
  simulation.advanceSeconds(60);
  return simulation;
}

function setUpHost(simulation: Simulation, member: SimulatedMember, setup: HostSetup): void {
  const { updates, isRebootRequired, nextApt, siteChecks, bootsOldKernel } = setup;
  offerPackages(
    member,
    updates.flatMap((group) => UPDATES[group]),
  );
  member.faults.nextApt = nextApt;
  if (bootsOldKernel) selectOldKernel(member);
  if (isRebootRequired) injectFault(simulation, member, 'reboot required');
  for (const name of siteChecks === undefined ? [] : SITE_CHECK_NAMES)
    installSiteCheck(simulation.world, member, name, { durationS: SLOW_STEP_S, failsOnce: name === siteChecks });
}

export function hasSsh(member: SimulatedMember): boolean {
  return !isPoweredOff(member) && !member.faults.partitioned && !withoutSsh.has(member);
}

/** Whether anything that Lockstep can ask could notice that the host is up. */
export function isNoticeable({ world }: Simulation, member: SimulatedMember): boolean {
  const hasWitness = world.state.members.some((other) => hasSsh(other) && isConnected(other));
  return hasSsh(member) || (!isPoweredOff(member) && isConnected(member) && hasWitness);
}

export function injectFault(simulation: Simulation, member: SimulatedMember, fault: HostFault): void {
  const { world } = simulation;
  const { faults, name } = member;
  const injectors: Record<HostFault, () => unknown> = {
    'power loss': () => simulation.cutPower([name]),
    partition: () => (faults.partitioned = true),
    firewall: () => (faults.firewalled = true),
    'ssh lost': () => withoutSsh.add(member),
    'full disk': () => (faults.freeBytes = 0),
    'reboot required': () => world.disk(member).write(REBOOT_REQUIRED_FILE, ''),
    'staged file changed': () => changeStagedPackages(world.disk(member)),
    hang: () => killDaemon(world, member, 'STOP'),
    crash() {
      faults.restartOnFailure = false;
      killDaemon(world, member, 'KILL');
      faults.restartOnFailure = true;
    },
    'damaged log'() {
      killDaemon(world, member, 'KILL');
      closeLog(world.disk(member));
      if (listClosedSegments(world.disk(member)).length > 0) simulation.truncateSegment(name);
    },
    return: () => (isPoweredOff(member) ? powerOn(world, member) : repairNetwork(member)),
  };
  injectors[fault]();
  updateLeader(world);
}

export function repairNetwork(member: SimulatedMember): void {
  Object.assign(member.faults, { partitioned: false, firewalled: false });
  withoutSsh.delete(member);
}

/** Ends a power loss, a hang or a crash, as an administrator would. */
export function repairHost({ world }: Simulation, member: SimulatedMember): void {
  repairNetwork(member);
  if (isPoweredOff(member)) powerOn(world, member);
  else if (member.daemon?.frozen === true) killDaemon(world, member, 'CONT');
  else
    for (const verb of ['reset-failed', 'start'])
      callTool(world, member, ['systemctl', verb, 'snap.lxd.daemon.service']);
}
