/**
 * The monitoring state of a cluster, which persists across probes and restarts. The state transitions are in
 * `alert-lifecycle.ts` and `decide.ts`. Times are epoch ms.
 */
import type { FindingKind } from '../finding/finding-kinds.ts';

/** One condition that monitoring follows by itself: a kind of finding on one member, or a member's outage. */
export interface Condition {
  readonly key: string;
  /** Null for an outage, which lasts while the member does not work, whatever its symptoms are. */
  readonly kind: FindingKind | null;
  /** Null for a finding that names no member. */
  readonly member: string | null;
}

export interface AlertRecord extends Condition {
  /** `pending`: seen, but not reported. A resolved alert is kept only to notice flapping. */
  readonly state: 'pending' | 'firing' | 'resolved';
  /** When the condition last appeared. */
  readonly since: number;
  /** When a probe first showed that it has cleared. Null while it lasts. */
  readonly clearedAt: number | null;
  /** When it appeared in the last hour. */
  readonly starts: readonly number[];
  readonly isFlapping: boolean;
}

export interface WatchState {
  /** The time of the last probe in which every member responded and the cluster was healthy. */
  readonly lastGood: number | null;
  readonly alerts: readonly AlertRecord[];
  /** When the first reported problem began. Null once the all-clear has been given. */
  readonly badSince: number | null;
  /** The time of the first probe without alerts after a problem. */
  readonly goodSince: number | null;
  /** When the current rolling refresh was first observed. */
  readonly aheadSince: number | null;
  /** The keys of the warnings that the last probe observed and that have not been sent yet. */
  readonly unconfirmedWarnings: readonly string[];
  /** The warnings already sent, by key. The value is null while the warning is active, and otherwise when it cleared. */
  readonly warned: Readonly<Record<string, number | null>>;
  /** The number of problems that cleared before they were reported. */
  readonly flaps: number;
}

export const INITIAL_WATCH_STATE: WatchState = {
  lastGood: null,
  alerts: [],
  badSince: null,
  goodSince: null,
  aheadSince: null,
  unconfirmedWarnings: [],
  warned: {},
  flaps: 0,
};

export function toOutageCondition(member: string): Condition {
  return { key: `outage@${member}`, kind: null, member };
}

/** A host that was only unreachable is a new condition once it is down. */
export function toFindingConditions(
  kind: FindingKind,
  members: readonly string[],
  downHosts: readonly string[],
): readonly Condition[] {
  if (members.length === 0) return [{ key: kind, kind, member: null }];
  return members.map((member) => ({
    key: `${kind}@${member}${downHosts.includes(member) ? ':down' : ''}`,
    kind,
    member,
  }));
}

/** Returns the members of a key that has the form `KIND@MEMBER,MEMBER`. */
export function listKeyMembers(key: string): readonly string[] {
  return /@([^:]+)/.exec(key)?.[1]?.split(',') ?? [];
}

/** Returns whether the state has changed enough to be saved. `lastGood` changes with every probe. */
export function shouldPersistState(before: WatchState, after: WatchState): boolean {
  return JSON.stringify({ ...before, lastGood: null }) !== JSON.stringify({ ...after, lastGood: null });
}
