/**
 * When the rounds of a cluster's update schedule are requested and start.
 *
 * Invariant: if the cluster in `upgradeAfter` has a schedule too, each round is requested with one of that cluster's, and
 * starts after it.
 */
import type { ClusterConfig } from '../observation/cluster-config.ts';
import { listMorningsBefore, listOccurrences, type Recurrence } from '../time/calendar.ts';
import { DAY_MS } from '../time/units.ts';

type ScheduledCluster = Pick<ClusterConfig, 'name' | 'upgradeAfter' | 'updateSchedule'>;

export interface UpdateRound {
  readonly startsAt: number;
  readonly timezone: string;
  /** The first cluster's round that this one follows. */
  readonly follows?: UpdateRound;
}

/** No two rounds are further apart, even if one is postponed. */
const MAX_INTERVAL_MS = 50 * DAY_MS;
/** The fourth and the last of two weekdays in a month are at most this far apart. */
const MAX_POSTPONEMENT_MS = 10 * DAY_MS;
const WEEK_MS = 7 * DAY_MS;

export function findNextRound(
  clusters: readonly ScheduledCluster[],
  cluster: ScheduledCluster,
  now: number,
): UpdateRound | undefined {
  return listRounds(clusters, cluster, now, now + MAX_INTERVAL_MS)[0];
}

/** Returns the cluster with which this one's rounds are planned. */
export function findScheduledFirst<Cluster extends ScheduledCluster>(
  clusters: readonly Cluster[],
  { upgradeAfter }: ScheduledCluster,
): Cluster | undefined {
  return clusters.find(({ name, updateSchedule }) => name === upgradeAfter && updateSchedule !== undefined);
}

/** Lists the mornings on which the round may be requested, the earliest first. */
export function listRequestTimes({ startsAt, timezone, follows }: UpdateRound): readonly number[] {
  return follows === undefined ? listMorningsBefore(startsAt, timezone) : listRequestTimes(follows);
}

/**
 * Returns the time before which the schedule should have dealt with every update: the request of the last round that began
 * over a week ago, which leaves room for a further maintenance window.
 */
export function findCoveredUntil(
  clusters: readonly ScheduledCluster[],
  cluster: ScheduledCluster,
  now: number,
): number | undefined {
  const last = listRounds(clusters, cluster, now - WEEK_MS - MAX_INTERVAL_MS, now - WEEK_MS).at(-1);
  return last && listRequestTimes(last)[0];
}

function listRounds(
  clusters: readonly ScheduledCluster[],
  cluster: ScheduledCluster,
  after: number,
  until: number,
): readonly UpdateRound[] {
  const own = cluster.updateSchedule;
  if (own === undefined) return [];
  const first = findScheduledFirst(clusters, cluster);
  if (first?.updateSchedule === undefined)
    return listOccurrences(own, after, until).map((startsAt) => ({ startsAt, timezone: own.timezone }));
  const from = after - MAX_POSTPONEMENT_MS - WEEK_MS;
  const firstRounds = listRounds(clusters, first, from - MAX_INTERVAL_MS, until + MAX_POSTPONEMENT_MS);
  const maySwap = sharesWeek(own, first.updateSchedule);
  return listOccurrences(own, from, until)
    .map((at) => followRound(own, at, firstRounds, { maySwap }))
    .filter(({ startsAt }) => startsAt > after && startsAt <= until);
}

/** In some months, the second Thursday comes before the second Tuesday. The round then takes the Thursday after it. */
function followRound(
  own: Recurrence,
  at: number,
  firstRounds: readonly UpdateRound[],
  { maySwap }: { readonly maySwap: boolean },
): UpdateRound {
  const { timezone } = own;
  const later = firstRounds.find(({ startsAt }) => maySwap && startsAt >= at && startsAt - at < MAX_POSTPONEMENT_MS);
  if (later !== undefined) {
    const [startsAt = at] = listOccurrences({ ...own, week: 'every' }, later.startsAt, later.startsAt + 2 * WEEK_MS);
    return { startsAt, timezone, follows: later };
  }
  const follows = firstRounds.findLast(({ startsAt }) => startsAt < at);
  return { startsAt: at, timezone, ...(follows && { follows }) };
}

function sharesWeek(a: Recurrence, b: Recurrence): boolean {
  const [first, second] = [a, b].map(({ week }) => (week === 'last' ? 4 : week));
  return first !== 'every' && first === second;
}
