/**
 * Sorts timeline entries by when they happened, regardless of when they were recorded. The result does not depend on
 * the input order: duplicates are dropped, and ties are broken by sequence number. A corrected entry stays in place and
 * lists its corrections.
 */
import type { TimelineEntry } from './timeline.ts';

/**
 * An entry counts as late if it was recorded at least this long after the event. Shorter delays are normal processing
 * time.
 */
export const LATE_THRESHOLD_MS = 60_000;

export interface OrderedEntry {
  readonly entry: TimelineEntry;
  /** The delay between the event and its recording, or null if the entry is not late. */
  readonly lateMs: number | null;
  /** The sequence numbers of the entries that correct this entry, oldest first. */
  readonly correctedBy: readonly number[];
}

const NO_CORRECTIONS: readonly number[] = [];

export function orderTimeline(entries: readonly TimelineEntry[]): readonly OrderedEntry[] {
  const sorted = entries.toSorted((a, b) => a.happenedAt - b.happenedAt || a.sequence - b.sequence);
  const unique = sorted.filter(({ sequence }, index) => sorted[index + 1]?.sequence !== sequence);
  const corrections = indexCorrections(unique);
  return unique.map((entry) => ({
    entry,
    lateMs: getRecordingDelayMs(entry),
    correctedBy: corrections.get(entry.sequence) ?? NO_CORRECTIONS,
  }));
}

/** Returns the recording delay in ms, or null if the entry is not late. */
export function getRecordingDelayMs(entry: Pick<TimelineEntry, 'happenedAt' | 'recordedAt'>): number | null {
  const delay = entry.recordedAt - entry.happenedAt;
  return delay >= LATE_THRESHOLD_MS ? delay : null;
}

/** Maps each corrected entry to its corrections. An entry can correct only an earlier entry. */
function indexCorrections(entries: readonly TimelineEntry[]): ReadonlyMap<number, readonly number[]> {
  const byTarget = new Map<number, readonly number[]>();
  const corrections = entries.filter(({ corrects }) => corrects !== undefined);
  for (const { sequence, corrects } of corrections.toSorted((a, b) => a.sequence - b.sequence)) {
    if (corrects === undefined || corrects >= sequence) continue;
    byTarget.set(corrects, [...(byTarget.get(corrects) ?? []), sequence]);
  }
  return byTarget;
}
