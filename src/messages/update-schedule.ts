/** Text about the requests that Lockstep makes itself: the rounds of an update schedule, and the rest of a run. */
import type { RunEvent } from '../domain/timeline/event-payloads.ts';
import { listRequestTimes, type UpdateRound } from '../domain/policy/update-rounds.ts';
import { joinSentences } from '../text/grammar.ts';
import { clockTime, formatDay, formatWindowTime } from '../text/time.ts';
import { formatPackageNames } from './rollout.ts';

export const SCHEDULE_NAME = "Lockstep's schedule";

const ON_BEHALF = 'Lockstep for ';

export function formatRequesterOfRest(requester: string): string {
  return requester.startsWith(ON_BEHALF) ? requester : `${ON_BEHALF}${requester}`;
}

export function formatRestReason(run: string): string {
  return `The hosts that run ${run} left at the end of its window`;
}

export function formatLeftOutReason(first: string, names: readonly string[]): string {
  return `Without ${formatPackageNames(names)}, because ${first} will not have those versions by then`;
}

export function formatUnplanned({ cluster, at, restOf, refusal }: RunEvent<'unplanned'>): string {
  const work = restOf === undefined ? `host update of ${clockTime(at)}` : `rest of run ${restOf}`;
  if (refusal === null) return `${cluster}: The ${work} was missed, because Lockstep could not request it in time.`;
  return joinSentences(`${cluster}: The ${work} could not be planned.`, refusal);
}

export function formatNextRound(round: UpdateRound, now: number): string {
  const [requestAt = now] = listRequestTimes(round);
  const request = requestAt > now ? ` Lockstep requests it on ${formatDay(requestAt, now)}.` : '';
  return `Next host update: ${formatWindowTime(round.startsAt, now, round.timezone)}.${request}`;
}
