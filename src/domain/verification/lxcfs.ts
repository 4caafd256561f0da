/**
 * LXCFS, which gives containers their own view of memory and load. From its release 6 on, which LXD 5.21 and later bring, each start of
 * LXD starts a new one; the old ones go on for the containers that they serve, and end with the last of them. So another process
 * than before is no harm. One that is gone under a container that still runs is.
 */
import type { MemberName } from '../common/ids.ts';
import type { MemberFacts } from '../observation/observation.ts';
import type { Baseline } from '../plan/baseline.ts';
import type { Unmet } from './types.ts';

type Noted = Baseline['lxcfs'][number];

/** What has to live on with the containers that run now. Where it can't be told who serves whom, the one that LXD started last. */
export function noteLxcfs(member: MemberName, { instances, lxcfsPid }: MemberFacts): readonly Noted[] {
  const serves = new Map<number, number[]>();
  for (const { pid, lxcfs } of instances?.running ?? []) {
    if (typeof lxcfs === 'number') serves.set(lxcfs, [...(serves.get(lxcfs) ?? []), pid]);
  }
  if (serves.size === 0) return [{ member, pid: lxcfsPid }];
  return [...serves].map(([pid, containers]) => ({ member, pid, serves: containers }));
}

export function checkLxcfs({ lxcfs, instances }: Baseline, member: MemberName, facts: MemberFacts): readonly Unmet[] {
  const noted = lxcfs.filter((one) => one.member === member && one.pid !== null);
  const running = facts.instances?.running ?? [];
  const cut = noted.flatMap(({ pid, serves = [] }) =>
    running.filter((one) => serves.includes(one.pid) && one.lxcfs !== undefined && one.lxcfs !== pid),
  );
  if (cut.length > 0) {
    return [{ code: 'lxcfs-ended', member, containers: cut.length, lasting: true }];
  }
  const before = instances.find((one) => one.member === member)?.pids ?? [];
  if (noted.length === 0 || facts.lxcfsPid !== null || !running.some(({ pid }) => before.includes(pid))) return [];
  return [{ code: 'lxcfs-ended', member, containers: null, lasting: false }];
}
