/** Leaves out of the `timeline` card what a neighboring line already says. The exports and the JSON keep every entry. */
import { isHealthyKind } from '../../domain/finding/finding.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import { isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { StoryEvent } from './events.ts';
import { shorten } from './lines.ts';

/** The verification of a run sees the cluster recover within this time before the run ends. */
const VERIFICATION_MS = 60_000;

export function dropRepetitions(events: readonly StoryEvent[]): readonly StoryEvent[] {
  const implied = new Set(events.flatMap(({ entry }, index) => (isRepair(entry) ? listImplied(events, index) : [])));
  const kept = events.filter((event) => !implied.has(event));
  return kept.map((event, index) =>
    event.entry.kind === 'incident-opened' ? dropKnownTitle(event, kept.slice(0, index)) : event,
  );
}

/** Whether a run of an incident succeeded, and left the cluster healthy. */
function isRepair(entry: TimelineEntry): boolean {
  const [first, ...details] = getEntryPayloads(entry);
  const leavesProblem = details.some((detail) => detail.code === 'not-in-step' && detail.isHealthy !== true);
  return entry.incident !== null && first?.code === 'ended' && first.as === 'succeeded' && !leavesProblem;
}

/** Returns the signs of recovery directly before the end of a repair, and the mitigation directly after it. */
function listImplied(events: readonly StoryEvent[], index: number): readonly StoryEvent[] {
  const [end, next] = [events[index], events[index + 1]];
  if (end === undefined) return [];
  const isNear = ({ entry, at }: StoryEvent): boolean =>
    entry.incident === end.entry.incident && Math.abs(end.at - at) <= VERIFICATION_MS;
  const before = events.slice(0, index);
  const signs = before.slice(before.findLastIndex((event) => !isNear(event) || !showsRecovery(event.entry)) + 1);
  const isMitigation = next?.entry.kind === 'incident-mitigated' && isByLockstep(next.entry) && isNear(next);
  return isMitigation ? [...signs, next] : signs;
}

function showsRecovery(entry: TimelineEntry): boolean {
  const { kind, finding, state } = entry;
  if (kind === 'member-state') return state === 'serving' && finding === undefined;
  if (kind === 'finding-cleared') return !isHealthyKind(finding);
  if (kind === 'finding-appeared') return isHealthyKind(finding);
  const [impact] = getEntryPayloads(entry);
  if (impact?.code !== 'impact') return false;
  return [impact.down, impact.duplicated, impact.unknown, impact.unmanaged].every(({ count }) => count === 0);
}

/** An incident's title usually is the finding or the alert just before it. */
function dropKnownTitle(opening: StoryEvent, earlier: readonly StoryEvent[]): StoryEvent {
  const [payload] = getEntryPayloads(opening.entry);
  if (payload?.code !== 'incident-opened') return opening;
  const title = shorten(payload.title);
  const cause = earlier.findLast(({ entry }) => entry.kind === 'finding-appeared' || entry.kind === 'watch-said');
  const isKnown = cause?.entry.cluster === opening.entry.cluster && shorten(cause.entry.text) === title;
  return isKnown ? { ...opening, line: opening.line.replace(`. ${title}.`, '') } : opening;
}
