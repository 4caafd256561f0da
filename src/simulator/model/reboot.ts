/** The reboot of a simulated host: it shuts down, is off for a moment, and starts with a new boot ID. */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { clearDaemon, endInstances } from './daemon.ts';
import { POWER_KEY } from './evacuation.ts';
import { killLxcfs } from './lxcfs.ts';
import { isPoweredOff } from './network.ts';
import { writePackageFiles } from './package-files.ts';
import { getPackages, interruptInstallation, loadInstalledFiles } from './packages.ts';
import type { SimulatedMember } from './types.ts';
import { startSockets, startShutdownUnit, startUnit, stopShutdownUnit, stopSockets, stopUnit } from './unit.ts';
import { recordImpact, schedule, type World } from './world.ts';

export const REBOOT_REQUIRED_FILE = 'var/run/reboot-required';

/** The durations of the phases in ms, much shorter than on a real host. */
const REQUEST_MS = 300;
const SHUTDOWN_MS = 1_500;
const OFF_MS = 2_000;

/** Like the kernel's, the ID differs from host to host and from boot to boot. */
export function getBootId(world: World, member: SimulatedMember): string {
  const host = String(world.state.members.findIndex(({ name }) => name === member.name) + 1).padStart(8, '0');
  const boot = String((member.boots ?? 0) + 1).padStart(12, '0');
  return `${host}-0000-4000-8000-${boot}`;
}

export function writeBootFiles(world: World, member: SimulatedMember): void {
  writePackageFiles(world, member, getPackages(member));
  world.disk(member).write('proc/sys/kernel/random/boot_id', `${getBootId(world, member)}\n`);
}

/** Simulates `systemctl --no-block reboot`. */
export function requestReboot(world: World, member: SimulatedMember): void {
  recordImpact(world, member, 'reboot-requested');
  if (member.power !== undefined) return;
  member.power = 'reboot-requested';
  schedule(world, REQUEST_MS, { kind: 'power', member: member.name });
}

/** Moves the host to the next phase of its reboot. */
export function onPower(world: World, member: SimulatedMember): void {
  if (member.power === 'reboot-requested') {
    member.power = 'stopping';
    stopShutdownUnit(world, member);
    stopSockets(member);
    stopUnit(world, member, null);
    schedule(world, SHUTDOWN_MS, { kind: 'power', member: member.name });
  } else if (member.power === 'stopping' && member.daemon?.drain !== undefined) {
    schedule(world, SHUTDOWN_MS, { kind: 'power', member: member.name });
  } else if (member.power === 'stopping') {
    powerOff(world, member);
    if (member.faults.failsToBoot !== true) schedule(world, OFF_MS, { kind: 'power', member: member.name });
  } else if (member.power === 'off') {
    powerOn(world, member);
  }
}

/** The host stops at once, and stays off until `powerOn`. */
export function cutPower(world: World, member: SimulatedMember): void {
  for (const instance of member.instances) {
    if (instance.pid !== null) instance.config = { ...instance.config, [POWER_KEY]: 'RUNNING' };
  }
  powerOff(world, member);
  member.power = 'lost';
}

function powerOff(world: World, member: SimulatedMember): void {
  member.power = 'off';
  member.poweredOffAt = world.state.now;
  member.host.timers = [];
  delete member.host.transientUnits;
  interruptInstallation(member);
  delete member.isShutdownUnitActive;
  stopSockets(member);
  Object.assign(member.unit, { active: 'inactive', sub: 'dead', mainPid: 0, restarts: 0, stop: null });
  if (member.daemon !== null) world.processes.endDaemon(member, member.daemon.pid, 137);
  clearDaemon(world, member);
  endInstances(world, member);
  killLxcfs(world, member);
  for (const { pid } of member.host.sessions.splice(0)) world.processes.removeRecord(member, pid);
}

export function powerOn(world: World, member: SimulatedMember): void {
  if (!isPoweredOff(member)) return;
  delete member.power;
  member.boots = (member.boots ?? 0) + 1;
  member.bootedAt = world.state.now;
  loadInstalledFiles(member);
  writeBootFiles(world, member);
  world.disk(member).remove(REBOOT_REQUIRED_FILE);
  const hasBootUnit = member.isActivationDisabled !== true;
  // A package's boot unit requires the socket, and so starts it even if it is disabled.
  if (!member.socket.enabled && !(hasBootUnit && getPackaging(member).shutdownUnit !== null)) return;
  startSockets(member);
  if (!hasBootUnit) return;
  startShutdownUnit(member);
  startUnit(world, member);
}
