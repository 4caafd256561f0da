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
 * Returns the impact that the message of `entry` has to report: one that had no message of its own, if no alert has
 * reported it since. `entries` are those of the incident, in sequence order.
 */
export function findUnreportedImpact(entries: readonly TimelineEntry[], entry: TimelineEntry): InstanceImpact | null {
  const unposted = entries.findLast((one) => findImpact(one)?.isImplied === true && one.incident === entry.incident);
  const last = entries.findLast((one) => findImpact(one) !== undefined);
  // The card that monitoring opens an incident with names the instances itself.
  const start = isOpenedByUser(entry) || changesIncident(entry) ? last : unposted;
  if (start === undefined || last === undefined) return null;
  const first = entries.find((one) => one.sequence > start.sequence && (isOpenedByUser(one) || isPostedAlert(one)));
  const isPosted = last.incident === entry.incident && findImpact(last)?.isWorse === true && last !== unposted;
  return first?.sequence === entry.sequence && !isPosted ? (findImpact(last) ?? null) : null;
}

function isOpenedByUser(entry: TimelineEntry): boolean {
  return entry.kind === 'incident-opened' && !isByLockstep(entry);
}

function changesIncident({ says = [] }: TimelineEntry): boolean {
  return says.some((payload) => payload.code === 'trouble' && payload.change !== undefined);
}

function isPostedAlert({ says = [] }: TimelineEntry): boolean {
  return says.some((payload) => payload.code === 'trouble' && payload.isImplied !== true);
}
