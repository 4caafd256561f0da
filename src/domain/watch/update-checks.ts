/**
 * The persisted results of update checks, and the choice of which member to query next. Members with the same channel
 * and architecture are queried in turn, one at a time. They normally get the same answer, and rotating ensures that an
 * update is still noticed if one member cannot reach the snap store or is left out of a progressive release.
 */
import { groupBy } from '../common/group-by.ts';
import type { MemberName } from '../common/ids.ts';
import type { ClusterObservation, SnapFacts } from '../observation/observation.ts';
import type { AvailableUpdate, UpdateCheckResult } from '../observation/snap-updates.ts';
import { HOUR_MS } from '../time/units.ts';

/** The interval between update checks for one channel. snapd queries the snap store equally often. */
const CHECK_INTERVAL_MS = 6 * HOUR_MS;
/** The retry interval after a failed update check. */
const RETRY_INTERVAL_MS = HOUR_MS;

export interface UpdateCheckRecord {
  /** The member's channel and revision at the time of the check. The result is valid only while both are unchanged. */
  readonly tracking: string;
  readonly revision: string;
  /** The time of the last attempt, successful or not (epoch ms). */
  readonly triedAt: number;
  /**
   * The last successful result and its time (epoch ms), or null if there is none. A failed check keeps the previous
   * result.
   */
  readonly answer: { readonly offer: AvailableUpdate; readonly at: number } | null;
}

/** The last update check of each member, keyed by member name. */
export type UpdateCheckState = Readonly<Record<string, UpdateCheckRecord>>;

/** A member that can be checked for updates: it is reachable, and its snap tracks a channel. */
export interface TrackingMember {
  readonly member: MemberName;
  readonly architecture: string | null;
  readonly snap: SnapFacts & { readonly tracking: string };
}

/** Groups the members that can be checked for updates by channel and architecture, in configuration order. */
export function groupByChannel({ members }: ClusterObservation): readonly (readonly TrackingMember[])[] {
  const candidates = members.flatMap(({ member, reach, facts }): readonly TrackingMember[] => {
    const snap = facts?.snap ?? null;
    if (reach.kind !== 'answered' || facts === null || snap === null || snap.disabled || snap.broken) return [];
    const { tracking } = snap;
    return tracking === null ? [] : [{ member, architecture: facts.architecture, snap: { ...snap, tracking } }];
  });
  return groupBy(candidates, ({ snap, architecture }) => JSON.stringify([snap.tracking, architecture]));
}

/** Returns the member's last update check, or null if there is none or its channel or revision has changed since. */
export function findUpdateCheck(state: UpdateCheckState, { member, snap }: TrackingMember): UpdateCheckRecord | null {
  const record = state[member];
  return record !== undefined && record.tracking === snap.tracking && record.revision === snap.revision ? record : null;
}

/** Returns the members that are due for an update check, at most one per channel and architecture. */
export function listDueForUpdateCheck(
  state: UpdateCheckState,
  observation: ClusterObservation,
  now: number,
): readonly TrackingMember[] {
  return groupByChannel(observation).flatMap((group) => findDueMember(state, group, now) ?? []);
}

function findDueMember(state: UpdateCheckState, group: readonly TrackingMember[], now: number): TrackingMember | null {
  const changed = group.find(
    (candidate) => state[candidate.member] !== undefined && findUpdateCheck(state, candidate) === null,
  );
  if (changed !== undefined) return changed;
  const triedAt = (candidate: TrackingMember): number => findUpdateCheck(state, candidate)?.triedAt ?? 0;
  const order = group.toSorted((a, b) => triedAt(a) - triedAt(b));
  const [next = null] = order;
  const newest = order.at(-1);
  const record = newest === undefined ? null : findUpdateCheck(state, newest);
  if (record === null) return next;
  const intervalMs = record.answer?.at === record.triedAt ? CHECK_INTERVAL_MS : RETRY_INTERVAL_MS;
  return now - record.triedAt >= intervalMs ? next : null;
}

export function withUpdateCheck(
  state: UpdateCheckState,
  trackingMember: TrackingMember,
  answer: UpdateCheckResult,
  at: number,
): UpdateCheckState {
  const { tracking, revision } = trackingMember.snap;
  const previous = findUpdateCheck(state, trackingMember)?.answer ?? null;
  const record: UpdateCheckRecord = {
    tracking,
    revision,
    triedAt: at,
    answer: answer.kind === 'unknown' ? previous : { offer: answer, at },
  };
  return { ...state, [trackingMember.member]: record };
}
