/** Reads from an incident's timeline which instances a message has to name. */
import type { ImpactEvent } from '../timeline/event-payloads.ts';
import { IMPACT_GROUPS, type InstanceImpact } from '../cluster/impact.ts';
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
