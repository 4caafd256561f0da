/**
 * Verifies LXCFS, which gives containers their own view of memory and load. Since LXCFS 6 (bundled with LXD 5.21 and
 * later), each LXD start launches a new LXCFS process, and old processes keep running until their last container stops.
 * A new process is therefore harmless. Verification fails only if a running container has lost its process.
 */
import type { MemberName } from '../common/ids.ts';
import type { MemberFacts } from '../observation/observation.ts';
import type { Baseline } from '../plan/baseline.ts';
import type { UnmetCondition } from './types.ts';
import { usesLxcfs } from '../cluster/instances.ts';

type LxcfsRecord = Baseline['lxcfs'][number];

/**
 * Records the LXCFS processes that the running containers depend on. If it is unknown which container uses which
 * process, records the LXCFS process that LXD started last.
 */
export function captureLxcfs(member: MemberName, { instances, lxcfsPid }: MemberFacts): readonly LxcfsRecord[] {
  const serves = new Map<number, number[]>();
  for (const { pid, lxcfs } of instances?.running ?? []) {
    if (typeof lxcfs === 'number') serves.set(lxcfs, [...(serves.get(lxcfs) ?? []), pid]);
  }
  if (serves.size === 0) return [{ member, pid: lxcfsPid }];
  return [...serves].map(([pid, containers]) => ({ member, pid, serves: containers }));
}

export function checkLxcfs(
  { lxcfs, instances }: Baseline,
  member: MemberName,
  facts: MemberFacts,
): readonly UnmetCondition[] {
  const recorded = lxcfs.filter((one) => one.member === member && one.pid !== null);
  const running = facts.instances?.running.filter(usesLxcfs) ?? [];
  const disconnected = recorded.flatMap(({ pid, serves = [] }) =>
    running.filter((one) => serves.includes(one.pid) && one.lxcfs !== undefined && one.lxcfs !== pid),
  );
  if (disconnected.length > 0) {
    return [{ code: 'lxcfs-ended', member, containers: disconnected.length, lasting: true }];
  }
  const before = instances.find((one) => one.member === member)?.pids ?? [];
  if (recorded.length === 0 || facts.lxcfsPid !== null || !running.some(({ pid }) => before.includes(pid))) return [];
  return [{ code: 'lxcfs-ended', member, containers: null, lasting: false }];
}
