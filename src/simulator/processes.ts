/**
 * The names and command lines of the processes on a simulated member, as its process table shows them. This file starts
 * no processes.
 */
import { getPackaging, type HasPackaging } from '../domain/observation/packaging.ts';
import type { Instance, SimulatedMember, Session } from './model/types.ts';
import { getPaths } from './model/world.ts';

export interface ListedProcess {
  readonly pid: number;
  readonly comm: string;
  readonly cmdline: readonly string[];
}

const COMMON_PATH = '/var/snap/lxd/common';

export function daemonCmdline(owner: HasPackaging): readonly string[] {
  const { hasSnapd, daemon } = getPackaging(owner);
  const log = `/${getPaths(owner).log}`;
  return hasSnapd
    ? [daemon, '--logfile', log, '--group', 'lxd']
    : [daemon, '--group', 'incus-admin', `--logfile=${log}`];
}

export function lxcfsCmdline(owner: HasPackaging): readonly string[] {
  const { hasSnapd, lxcfsDir } = getPackaging(owner);
  return hasSnapd ? ['lxcfs', lxcfsDir, '-p', `${COMMON_PATH}/lxcfs.pid`] : ['/usr/bin/lxcfs', lxcfsDir];
}

/** The command lines of open client sessions, which snapd counts as running apps of the snap. */
export const SESSION_CMDLINE: Readonly<Record<Session['app'], readonly string[]>> = {
  lxc: ['lxc', 'monitor'],
  lxd: ['lxd', 'sql', 'global', '-'],
};

export function instanceCmdline(
  instance: Pick<Instance, 'name' | 'kind'>,
  owner: HasPackaging = {},
): readonly string[] {
  if (instance.kind === 'container')
    return [`[lxc monitor] ${getPackaging(owner).dataDir}/containers ${instance.name}`];
  const pidFile = `${COMMON_PATH}/lxd/logs/${instance.name}/qemu.pid`;
  return ['/snap/lxd/current/bin/qemu-system-x86_64', '-name', instance.name, '-pidfile', pidFile];
}

/** Returns the PID of every running LXCFS: the newest one, and any that running containers still use. */
export function lxcfsPids({ lxcfsPid, instances }: SimulatedMember): readonly number[] {
  const used = instances.map((instance) => (instance.pid === null ? null : (instance.lxcfs ?? null)));
  return [...new Set([lxcfsPid, ...used])].filter((pid) => pid !== null);
}

export function listProcesses(member: SimulatedMember): readonly ListedProcess[] {
  const { process } = getPackaging(member);
  const listed: ListedProcess[] = [];
  if (member.daemon !== null) listed.push({ pid: member.daemon.pid, comm: process, cmdline: daemonCmdline(member) });
  for (const pid of lxcfsPids(member)) listed.push({ pid, comm: 'lxcfs', cmdline: lxcfsCmdline(member) });
  for (const instance of member.instances) {
    if (instance.pid === null) continue;
    const comm = instance.kind === 'container' ? process : 'qemu-system-x86';
    listed.push({ pid: instance.pid, comm, cmdline: instanceCmdline(instance, member) });
  }
  for (const { pid, app } of member.host.sessions) listed.push({ pid, comm: app, cmdline: SESSION_CMDLINE[app] });
  return listed;
}
