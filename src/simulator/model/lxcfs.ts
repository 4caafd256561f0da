/**
 * LXCFS on a simulated member. Up to LXD 5.20, the start script reuses a running LXCFS. From 5.21 on, which ships LXCFS
 * 6, each start launches a new one, and an old one keeps running while a container has its files mounted. With a
 * package, LXCFS is a service of its own that runs until the host stops.
 */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { isAtLeast } from '../../domain/observation/release.ts';
import { lxcfsCmdline, lxcfsPids } from '../processes.ts';
import type { SimulatedMember } from './types.ts';
import { COMMON_DIR, allocateRecordPid, recordImpact, requireBuild } from './world.ts';
import type { World } from './world.ts';

export function startLxcfs(world: World, member: SimulatedMember): void {
  const { hasSnapd } = getPackaging(member);
  const startsAnother = hasSnapd && isAtLeast(requireBuild(world.state, member.revision).release, '5.21');
  if (member.lxcfsPid !== null && !startsAnother) return;
  changeLxcfs(world, member, () => {
    member.lxcfsPid = allocateRecordPid(world);
  });
  if (hasSnapd) world.disk(member).write(`${COMMON_DIR}/lxcfs.pid`, `${String(member.lxcfsPid)}\n`);
}

/** The snap's stop script kills the newest LXCFS, even if containers are using it. */
export function killLxcfs(world: World, member: SimulatedMember): void {
  const pid = member.lxcfsPid;
  if (pid === null) return;
  const affected = member.instances.filter((instance) => instance.pid !== null && instance.lxcfs === pid);
  changeLxcfs(world, member, () => {
    member.lxcfsPid = null;
    for (const instance of affected) instance.lxcfs = null;
  });
  recordImpact(world, member, `lxcfs-died ${String(affected.length)} instances running`);
}

/** Applies a change to LXCFS usage and updates the process table. An old LXCFS exits once no container uses it. */
export function changeLxcfs(world: World, member: SimulatedMember, change: () => void): void {
  const before = lxcfsPids(member);
  change();
  const after = lxcfsPids(member);
  for (const pid of before) if (!after.includes(pid)) world.processes.removeRecord(member, pid);
  for (const pid of after) if (!before.includes(pid)) world.processes.addRecord(member, pid, lxcfsCmdline(member));
}
