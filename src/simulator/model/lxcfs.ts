/**
 * LXCFS on a simulated member. Up to LXD 5.20 the start script finds the one of before and leaves it alone. From 5.21 on, whose LXCFS
 * is release 6, each start brings a new one; an old one goes on for as long as a container has its files mounted.
 */
import { LXCFS_CMDLINE, lxcfsPids } from '../processes.ts';
import type { Build, MemberState } from './types.ts';
import { COMMON, newRecordPid, recordImpact, requireBuild } from './world.ts';
import type { World } from './world.ts';

function startsAnew({ release }: Build): boolean {
  const [major = 0, minor = 0] = release.split('.').map(Number);
  return major > 5 || (major === 5 && minor >= 21);
}

export function startLxcfs(world: World, member: MemberState): void {
  if (member.lxcfsPid !== null && !startsAnew(requireBuild(world.state, member.revision))) return;
  changeLxcfs(world, member, () => {
    member.lxcfsPid = newRecordPid(world);
  });
  world.disk(member).write(`${COMMON}/lxcfs.pid`, `${String(member.lxcfsPid)}\n`);
}

/** The snap's stop script ends the newest, whoever uses it. */
export function killLxcfs(world: World, member: MemberState): void {
  const pid = member.lxcfsPid;
  if (pid === null) return;
  const cut = member.instances.filter((instance) => instance.pid !== null && instance.lxcfs === pid);
  changeLxcfs(world, member, () => {
    member.lxcfsPid = null;
    for (const instance of cut) instance.lxcfs = null;
  });
  recordImpact(world, member, `lxcfs-died ${String(cut.length)} instances running`);
}

/** Does what changes who uses which LXCFS; one that nobody uses any more ends. */
export function changeLxcfs(world: World, member: MemberState, change: () => void): void {
  const before = lxcfsPids(member);
  change();
  const after = lxcfsPids(member);
  for (const pid of before) if (!after.includes(pid)) world.processes.removeRecord(member, pid);
  for (const pid of after) if (!before.includes(pid)) world.processes.addRecord(member, pid, LXCFS_CMDLINE);
}
