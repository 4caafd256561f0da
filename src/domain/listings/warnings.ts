/**
 * Orders and groups LXD's warnings. LXD's own severity is of little use for that: an offline member, clock skew and a
 * failed autostart are all `low`. The patterns cover the wording of every LXD series.
 */
import type { WarningRecord } from './records.ts';

/** The types that indicate an outage, most serious first. */
const SERIOUS_TYPES: readonly RegExp[] = [
  /offline cluster member/i,
  /storage pool unavailable/i,
  /network unavailable/i,
  /cluster certificate/i,
  /time skew/i,
  /autostart/i,
];
const CGROUP_TYPE = /cgroup/i;

export interface WarningGroup {
  /** Most recent first. */
  readonly warnings: readonly [WarningRecord, ...WarningRecord[]];
  /** Whether this is the one group of all warnings about missing cgroup features. */
  readonly isCgroups: boolean;
}

export function isSerious({ type }: WarningRecord): boolean {
  return SERIOUS_TYPES.some((pattern) => pattern.test(type));
}

function getRank({ type }: WarningRecord): number {
  const rank = SERIOUS_TYPES.findIndex((pattern) => pattern.test(type));
  return rank >= 0 ? rank : SERIOUS_TYPES.length + Number(CGROUP_TYPE.test(type));
}

/** Returns the warnings that `member` raised or that are about it, or all warnings, most serious first. */
export function listWarnings(records: readonly WarningRecord[], member: string | null): readonly WarningRecord[] {
  const entity = `/1.0/cluster/members/${encodeURIComponent(member ?? '')}`;
  return records
    .filter((warning) => member === null || warning.member === member || warning.entity === entity)
    .toSorted((a, b) => getRank(a) - getRank(b) || (b.lastSeenAt ?? 0) - (a.lastSeenAt ?? 0));
}

/** Groups the warnings that differ only in their member, and keeps their order. */
export function groupWarnings(warnings: readonly WarningRecord[]): readonly WarningGroup[] {
  const groups = new Map<string, [WarningRecord, ...WarningRecord[]]>();
  for (const warning of warnings) {
    const { type, status, project, entity, message } = warning;
    const key = JSON.stringify(CGROUP_TYPE.test(type) ? [status] : [status, type, project, entity, message]);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [warning]);
    else group.push(warning);
  }
  return [...groups.values()].map((group) => ({ warnings: group, isCgroups: CGROUP_TYPE.test(group[0].type) }));
}
