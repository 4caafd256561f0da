/** The words of a timeline entry. They are stored with it: what was said then is what is read for ever. */
import type { NewTimelineEntry, UntoldEntry } from '../domain/timeline/timeline.ts';
import { listAll } from './grammar.ts';
import { incidentWords, isOfIncident } from './incidents/life.ts';
import { runWords } from './runs/run.ts';

export function entryInWords(entry: UntoldEntry): NewTimelineEntry {
  const { says } = entry;
  return { ...entry, text: isOfIncident(says) ? incidentWords(says) : runWords([says]), says: [says] };
}

/** `entries 4…7 and 9`, `entry 4`: the numbers of entries, oldest first. */
export function entryNumbersWords(numbers: readonly number[]): string {
  const spans: { readonly from: number; to: number }[] = [];
  for (const number of numbers) {
    const last = spans.at(-1);
    if (last !== undefined && number === last.to + 1) last.to = number;
    else spans.push({ from: number, to: number });
  }
  const words = spans.map(({ from, to }) => (from === to ? String(from) : `${from}…${to}`));
  return `${numbers.length === 1 ? 'entry' : 'entries'} ${listAll(words)}`;
}
