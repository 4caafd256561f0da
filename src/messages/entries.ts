/**
 * Builds the text of timeline entries. The text is stored with the entry, so rewording a message does not change past
 * entries.
 */
import type { NewTimelineEntry, UnrenderedEntry } from '../domain/timeline/timeline.ts';
import { listAll } from '../text/grammar.ts';
import { formatIncidentEvent, isIncidentEvent } from './incidents/lifecycle.ts';
import { formatOwnEvents } from './runs/run.ts';

export function addEntryText(entry: UnrenderedEntry): NewTimelineEntry {
  const { says } = entry;
  return {
    ...entry,
    text: isIncidentEvent(says) ? formatIncidentEvent(says) : formatOwnEvents([says]),
    says: [says],
  };
}

/** Formats ascending entry numbers with ranges collapsed, such as `entries 4…7 and 9` or `entry 4`. */
export function formatEntryNumbers(numbers: readonly number[]): string {
  const ranges: { readonly from: number; to: number }[] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last !== undefined && number === last.to + 1) last.to = number;
    else ranges.push({ from: number, to: number });
  }
  const labels = ranges.map(({ from, to }) => (from === to ? String(from) : `${from}…${to}`));
  return `${numbers.length === 1 ? 'entry' : 'entries'} ${listAll(labels)}`;
}
