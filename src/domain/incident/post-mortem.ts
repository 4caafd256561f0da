/** Derives the facts of a report's opening from its entries: the causes, the detection time and the impact. */
import { getFindingTraits } from '../finding/finding-kinds.ts';
import {
  hasImpact,
  IMPACT_GROUPS,
  NO_IMPACT,
  type InstanceGroup,
  type InstanceImpact,
} from '../message-params/impact.ts';
import type { TimelineEntry } from '../timeline/timeline.ts';
import type { ReportSubject } from './report-subject.ts';
import type { DurationRange } from './swimlanes.ts';

/** Whether the entry reports a finding that can explain an incident. */
export function isFault({ kind, finding }: TimelineEntry): boolean {
  if (kind !== 'finding-appeared' || finding === 'in-step') return false;
  return finding === undefined || getFindingTraits(finding).role !== 'advisory';
}

/** Lists the faults and revision changes that came before the incident was opened, or between its end and a reopening. */
export function listCauses({ entries }: ReportSubject): readonly TimelineEntry[] {
  const causes: TimelineEntry[] = [];
  let pending: TimelineEntry[] | null = [];
  for (const { entry } of entries) {
    if (isFault(entry) || entry.kind === 'revision-changed') pending?.push(entry);
    if (entry.kind === 'incident-mitigated' || entry.kind === 'incident-resolved') pending ??= [];
    if (entry.kind !== 'incident-opened' && entry.kind !== 'incident-reopened') continue;
    causes.push(...(pending ?? []));
    pending = null;
  }
  return causes;
}

/** Returns how long the fault went unnoticed, or null if no probe came shortly before the one that found it. */
export function getDetectionTime({ states, gaps }: ReportSubject, fault: TimelineEntry): DurationRange | null {
  const { since, happenedAt, recordedAt } = fault;
  const wasProbed = since !== undefined || states.some((state) => state.recordedAt < recordedAt);
  if (!wasProbed || gaps.some(({ from, to }) => from < recordedAt && to >= happenedAt)) return null;
  return { least: recordedAt - happenedAt, most: recordedAt - (since ?? happenedAt) };
}

/**
 * Puts each instance in the worst group that it was ever in. A long group lacks some names, so an instance cannot
 * always be followed from one probe to the next. The counts are then lower bounds, and `isExact` is false.
 */
export function mergeImpacts(all: readonly InstanceImpact[]): { impact: InstanceImpact; isExact: boolean } {
  const impacts = all.filter(hasImpact);
  const peak = impacts.find((one) =>
    impacts.every((other) => IMPACT_GROUPS.every((key) => other[key].count === 0 || isSame(one[key], other[key]))),
  );
  if (peak !== undefined) return { impact: peak, isExact: true };
  const impact: Record<keyof InstanceImpact, InstanceGroup> = { ...NO_IMPACT };
  let worse: readonly InstanceGroup[] = [];
  for (const key of IMPACT_GROUPS) {
    const parts = impacts.map((one) => {
      const others = worse.filter((group) => !IMPACT_GROUPS.some((own) => own !== key && isSame(one[own], group)));
      return subtractGroups(one[key], others);
    });
    const names = [...new Set(parts.flatMap((part) => part.names))].toSorted();
    impact[key] = { names, count: Math.max(names.length, ...parts.map(({ count }) => count)) };
    worse = [...worse, ...impacts.map((one) => one[key])];
  }
  return { impact, isExact: !worse.some(isCut) };
}

/** Returns the part of a group that is certain to be in none of the others. Names are cut in alphabetical order. */
function subtractGroups(group: InstanceGroup, others: readonly InstanceGroup[]): InstanceGroup {
  const mayHold = (other: InstanceGroup, name: string): boolean =>
    other.names.includes(name) || (isCut(other) && name > (other.names.at(-1) ?? ''));
  const names = group.names.filter((name) => !others.some((other) => mayHold(other, name)));
  const named = new Set(others.flatMap((other) => other.names.filter((name) => mayHold(group, name))));
  const unnamed = others.reduce((sum, other) => sum + other.count - other.names.length, 0);
  return { names, count: Math.max(names.length, group.count - named.size - unnamed) };
}

function isCut({ names, count }: InstanceGroup): boolean {
  return count > names.length;
}

function isSame(one: InstanceGroup, other: InstanceGroup): boolean {
  return one.count === other.count && one.names.join() === other.names.join();
}
