/** Reads from an incident's timeline which instances it affected. */
import type { ImpactEvent } from '../message-params/event-payloads.ts';
import {
  hasImpact,
  IMPACT_GROUPS,
  NO_IMPACT,
  type ImpactGroup,
  type InstanceGroup,
  type InstanceImpact,
} from '../message-params/impact.ts';
import { isByLockstep, type TimelineEntry } from '../timeline/timeline.ts';

export function findImpact({ says }: TimelineEntry): ImpactEvent | undefined {
  return says?.find((payload) => payload.code === 'impact');
}

/** Whether an instance is affected that was not before, or in another way. */
export function isWorseImpact(before: InstanceImpact, now: InstanceImpact): boolean {
  if (now.unlisted?.some((host) => before.unlisted?.includes(host) !== true) === true) return true;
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

/**
 * Puts each instance in the worst group that it was ever in. A long group lacks some names, so an instance cannot
 * always be followed from one probe to the next. The counts are then lower bounds, and `isExact` is false.
 */
export function mergeImpacts(all: readonly InstanceImpact[]): { impact: InstanceImpact; isExact: boolean } {
  const impacts = all.filter(hasImpact);
  const peak = impacts.find((one) =>
    impacts.every((other) => IMPACT_GROUPS.every((key) => other[key].count === 0 || isSame(one[key], other[key]))),
  );
  // Hosts whose instances could not be named stay in the result unless a later probe has named them.
  const last = impacts.findLast((one) => one.unlisted !== undefined || one.down.count + one.unknown.count > 0);
  const unlisted = last?.unlisted === undefined ? {} : { unlisted: last.unlisted };
  if (peak !== undefined) {
    const { down, unknown, duplicated, unmanaged } = peak;
    return { impact: { down, unknown, duplicated, unmanaged, ...unlisted }, isExact: true };
  }
  const impact: Record<ImpactGroup, InstanceGroup> = { ...NO_IMPACT };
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
  return { impact: { ...impact, ...unlisted }, isExact: !worse.some(isCut) };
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
