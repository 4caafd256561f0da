/** What runs on a simulated member, as its process table shows it. Owns names and command lines; starts nothing. */
import type { Instance, MemberState, Session } from './model/types.ts';

export interface ListedProcess {
  readonly pid: number;
  readonly comm: string;
  readonly cmdline: readonly string[];
}

const COMMON = '/var/snap/lxd/common';

export const DAEMON_CMDLINE: readonly string[] = ['lxd', '--logfile', `${COMMON}/lxd/logs/lxd.log`, '--group', 'lxd'];
export const LXCFS_CMDLINE: readonly string[] = ['lxcfs', `${COMMON}/var/lib/lxcfs`, '-p', `${COMMON}/lxcfs.pid`];

/** What a person has open: it counts as a running app of the snap. */
export const SESSION_CMDLINE: Readonly<Record<Session['app'], readonly string[]>> = {
  lxc: ['lxc', 'monitor'],
  lxd: ['lxd', 'sql', 'global', '-'],
};

export function instanceCmdline(instance: Pick<Instance, 'name' | 'kind'>): readonly string[] {
  if (instance.kind === 'container') return [`[lxc monitor] ${COMMON}/lxd/containers ${instance.name}`];
  const pidFile = `${COMMON}/lxd/logs/${instance.name}/qemu.pid`;
  return ['/snap/lxd/current/bin/qemu-system-x86_64', '-name', instance.name, '-pidfile', pidFile];
}

/** Every LXCFS that is alive: the newest, and those that running containers still have. */
export function lxcfsPids({ lxcfsPid, instances }: MemberState): readonly number[] {
  const used = instances.map((instance) => (instance.pid === null ? null : (instance.lxcfs ?? null)));
  return [...new Set([lxcfsPid, ...used])].filter((pid) => pid !== null);
}

export function processesOf(member: MemberState): readonly ListedProcess[] {
  const listed: ListedProcess[] = [];
  if (member.daemon !== null) listed.push({ pid: member.daemon.pid, comm: 'lxd', cmdline: DAEMON_CMDLINE });
  for (const pid of lxcfsPids(member)) listed.push({ pid, comm: 'lxcfs', cmdline: LXCFS_CMDLINE });
  for (const instance of member.instances) {
    if (instance.pid === null) continue;
    const comm = instance.kind === 'container' ? 'lxd' : 'qemu-system-x86';
    listed.push({ pid: instance.pid, comm, cmdline: instanceCmdline(instance) });
  }
  for (const { pid, app } of member.host.sessions) listed.push({ pid, comm: app, cmdline: SESSION_CMDLINE[app] });
  return listed;
}
