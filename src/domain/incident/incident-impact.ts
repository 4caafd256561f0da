/** Reads from an incident's timeline which instances it affected. */
import type { ImpactEvent } from '../message-params/event-payloads.ts';
import {
  IMPACT_GROUPS,
  NO_IMPACT,
  toInstanceGroup,
  type InstanceGroup,
  type InstanceImpact,
} from '../message-params/impact.ts';
import { isByLockstep, type TimelineEntry } from '../timeline/timeline.ts';

export function findImpact({ says }: TimelineEntry): ImpactEvent | undefined {
  return says?.find((payload) => payload.code === 'impact');
}

/** Whether an instance is affected that was not before, or in another way. */
export function isWorseImpact(before: InstanceImpact, now: InstanceImpact): boolean {
  return IMPACT_GROUPS.some(
    (group) =>
      now[group].count > before[group].count || now[group].names.some((name) => !before[group].names.includes(name)),
  );
}

/**
 * Returns the impact that the message of `entry` has to report: one that was recorded before the incident had a thread,
 * if no alert has reported it since. `entries` are those of the incident, in sequence order.
 */
export function findUnreportedImpact(entries: readonly TimelineEntry[], entry: TimelineEntry): InstanceImpact | null {
  const last = entries.findLast((one) => findImpact(one) !== undefined);
  if (last === undefined || last.incident === entry.incident) return null;
  const first = entries.find((one) => one.sequence > last.sequence && opensThread(one));
  return first?.sequence === entry.sequence ? (findImpact(last) ?? null) : null;
}

function opensThread(entry: TimelineEntry): boolean {
  if (entry.kind === 'incident-opened') return !isByLockstep(entry);
  return entry.says?.some(({ code }) => code === 'trouble') === true;
}

/** Counts each instance under the worst group that it was ever in. Where names were cut, a count is a lower bound. */
export function mergeImpacts(impacts: readonly InstanceImpact[]): InstanceImpact {
  const counted = new Set<string>();
  const merge = (groups: readonly InstanceGroup[]): InstanceGroup => {
    const named = toInstanceGroup(groups.flatMap(({ names }) => names.filter((name) => !counted.has(name))));
    const counts = groups.map(({ names, count }) => count - names.filter((name) => counted.has(name)).length);
    for (const name of groups.flatMap(({ names }) => names)) counted.add(name);
    return { names: named.names, count: Math.max(named.count, ...counts) };
  };
  const groups = IMPACT_GROUPS.map((group) => [group, merge(impacts.map((impact) => impact[group]))] as const);
  return { ...NO_IMPACT, ...Object.fromEntries(groups) };
}
