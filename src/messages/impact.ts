/** Says which instances a problem affects: the first few by name, then a count. */
import { IMPACT_GROUPS, type ImpactGroup, type InstanceImpact } from '../domain/cluster/impact.ts';
import type { IncidentRecord } from '../domain/incident/incident-record.ts';
import { type InstanceDowntime, listDowntimes, summarizeDowntimes } from '../domain/incident/instance-downtime.ts';
import { readAchievedProcedure } from '../domain/run/instance-outcome.ts';
import type { Run } from '../domain/run/run.ts';
import { getMessages } from '../procedures/index.ts';
import { inflect, joinSentences, listTruncated } from '../text/grammar.ts';
import { formatInstanceNames } from '../text/instance-names.ts';

type Tense = 'present' | 'past';

const PREDICATES: Readonly<Record<ImpactGroup, Readonly<Record<Tense, readonly [string, string]>>>> = {
  down: { present: ['is down', 'are down'], past: ['was down', 'were down'] },
  unknown: { present: ['may be down', 'may be down'], past: ['may have been down', 'may have been down'] },
  duplicated: {
    present: ['runs on more than one member', 'run on more than one member'],
    past: ['ran on more than one member', 'ran on more than one member'],
  },
  unmanaged: {
    present: ['still runs but cannot be managed', 'still run but cannot be managed'],
    past: ['kept running but could not be managed', 'kept running but could not be managed'],
  },
};

/** Returns a sentence for each condition, such as `db3 and web3 are down.`, or null if no instance is affected. */
export function formatImpact(impact: InstanceImpact, tense: Tense = 'present'): string | null {
  const clauses = IMPACT_GROUPS.filter((group) => impact[group].count > 0).map(
    (group) => `${formatInstanceNames(impact[group])} ${inflect(impact[group].count, ...PREDICATES[group][tense])}`,
  );
  if (impact.unlisted !== undefined)
    clauses.push(`The instances on ${listTruncated(impact.unlisted)} ${PREDICATES.unknown[tense][1]}`);
  return clauses.length === 0 ? null : `${clauses.join('. ')}.`;
}

/** Says what became of the instances of a run that has ended, or returns null if it changed none for good. */
export function formatInstanceFate(run: Run): string | null {
  const procedure = readAchievedProcedure(run);
  const hasCompleted = run.state === 'succeeded' || run.state === 'accepted';
  return hasCompleted ? (getMessages(procedure).instanceFate?.(procedure) ?? null) : null;
}

/** Sums up what an incident and its runs did to the instances. */
export function formatPastImpact(
  { instances, unlisted, isPartial }: IncidentRecord,
  runs: readonly Run[],
): string | null {
  const downtimes = listDowntimes(instances, 0);
  const past = formatImpact({ ...summarizeDowntimes(downtimes), ...(unlisted.length > 0 && { unlisted }) }, 'past');
  const rest = isPartial === true ? 'More instances were affected.' : null;
  return joinSentences(past, rest, formatStillDown(downtimes), ...runs.map(formatInstanceFate)) || null;
}

/** Words a past condition of `count` instances, such as `were down`. */
export function formatPastCondition(condition: ImpactGroup, count: number): string {
  return inflect(count, ...PREDICATES[condition].past);
}

/** `downtimes` are those of a resolved incident. */
function formatStillDown(downtimes: readonly InstanceDowntime[]): string | null {
  const { down, unknown } = summarizeDowntimes(downtimes.filter(({ isOngoing }) => isOngoing));
  const group = { names: [...down.names, ...unknown.names], count: down.count + unknown.count };
  if (group.count === 0) return null;
  return `${formatInstanceNames(group)} had not been seen running again when the incident was resolved.`;
}
