/**
 * Clusters that become unreachable together have one cause, so only the first in each channel gets a card.
 *
 * Invariant: this groups messages and nothing else. Each cluster has the alert, the incident and the events that it would
 * have alone, and gets a card of its own as soon as it differs from the rest.
 */
import { MINUTE_MS } from '../time/units.ts';
import type { MemberState } from '../cluster/member-state.ts';
import type { ProblemRecord } from '../problems/record.ts';

export interface SharedOutage {
  /** The cluster whose card stands for all. */
  readonly lead: string;
  /** The unreachable clusters of the lead's channels, including the lead. */
  readonly clusters: readonly string[];
  /** The clusters of these channels that have not been probed since. */
  readonly unchecked: readonly string[];
  /** The unreachable clusters of other channels. */
  readonly elsewhere: readonly string[];
  /** The jump host of all unreachable clusters, if no cluster behind it has answered. */
  readonly jump: string | null;
  readonly hasAnyAnswered: boolean;
  /** When the first of all these clusters answered again (epoch ms). */
  readonly returnedAt: number | null;
  /** Who has acknowledged the card, and for which clusters they may. */
  readonly acknowledged?: { readonly by: string; readonly clusters: readonly string[] } | undefined;
}

/** What the last probe of a cluster says about Lockstep's way to it. Times are epoch ms. */
export interface Contact {
  readonly probedAt: number;
  /** Since when no member has been reachable, or null if one is. */
  readonly lostAt: number | null;
}

/** A link comes back for all clusters within this time. */
const RETURN_SPREAD_MS = MINUTE_MS;
const MAX_RETURN_WAIT_MS = 5 * MINUTE_MS;

export function readContact({ probe, problems }: ProblemRecord, states: readonly MemberState[]): Contact {
  const losses = problems.filter(
    ({ kind, subject, lastSeenAt }) => kind === 'member-unreachable' && subject === null && lastSeenAt === null,
  );
  const isLost = losses.length > 0 && states.every((state) => state === 'unreachable');
  return { probedAt: probe?.startedAt ?? 0, lostAt: isLost ? Math.max(...losses.map(({ since }) => since)) : null };
}

/** Each cluster's own probe finds the loss, which can take an interval and its timeouts. */
export function isLostTogether(one: number, other: number, periodMs: number): boolean {
  return Math.abs(one - other) <= 2 * periodMs + MINUTE_MS;
}

export function isPartOf({ clusters, unchecked }: SharedOutage, cluster: string): boolean {
  return clusters.includes(cluster) || unchecked.includes(cluster);
}

/** Applies a probe of one of the outage's clusters. */
export function advanceOutage(outage: SharedOutage, cluster: string, { probedAt, lostAt }: Contact): SharedOutage {
  if (outage.unchecked.includes(cluster)) {
    const unchecked = outage.unchecked.filter((name) => name !== cluster);
    return lostAt === null
      ? { ...outage, unchecked, hasAnyAnswered: true }
      : { ...outage, unchecked, clusters: [...outage.clusters, cluster] };
  }
  // A cluster that had returned is lost again.
  if (lostAt !== null) return lostAt > (outage.returnedAt ?? Infinity) ? { ...outage, returnedAt: null } : outage;
  return outage.returnedAt === null ? { ...outage, returnedAt: probedAt } : outage;
}

/** Continues the outage with the clusters that have not returned. Null if only one is left. */
export function narrowOutage(outage: SharedOutage, lead: string, missing: readonly string[]): SharedOutage | null {
  if (missing.length < 2) return null;
  return {
    lead,
    clusters: outage.clusters.filter((name) => missing.includes(name)),
    unchecked: [],
    elsewhere: outage.elsewhere.filter((name) => missing.includes(name)),
    jump: outage.returnedAt === null ? outage.jump : null,
    hasAnyAnswered: outage.hasAnyAnswered || outage.returnedAt !== null,
    returnedAt: null,
  };
}

/** Whether every cluster has either returned or stayed away while the others did. */
export function hasSettled({ returnedAt }: SharedOutage, contacts: readonly Contact[], now: number): boolean {
  if (returnedAt === null) return false;
  const isDecided = ({ lostAt, probedAt }: Contact): boolean =>
    lostAt === null || probedAt - returnedAt >= RETURN_SPREAD_MS;
  return Math.abs(now - returnedAt) >= MAX_RETURN_WAIT_MS || contacts.every(isDecided);
}

/** The return of another channel's cluster also shows that the shared cause has ended. */
export function noteReturnElsewhere(outage: SharedOutage, contacts: readonly Contact[]): SharedOutage {
  const lastLoss = Math.max(...contacts.map(({ lostAt }) => lostAt ?? 0));
  const back = contacts.find(({ lostAt, probedAt }) => lostAt === null && probedAt > lastLoss);
  return outage.returnedAt === null && back !== undefined ? { ...outage, returnedAt: back.probedAt } : outage;
}
