/**
 * A report is rendered piece by piece, so that a long one is never in memory as a whole. Its subject may hold only
 * outlines of the entries and runs. A renderer therefore asks for the details of each batch just before it prints them.
 */
import type { Run } from '../domain/run/run.ts';
import type { OrderedEntry } from '../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../domain/timeline/timeline.ts';

export interface Details {
  readonly entries: readonly TimelineEntry[];
  readonly runs: readonly Run[];
}

export const NO_DETAILS: Details = { entries: [], runs: [] };

/** Yields text, or outlines. The answer to outlines is the same entries and runs in full, in the same order. */
export type Rendering<Result = void> = Generator<string | Details, Result, Details>;

const BATCH_SIZE = 200;

export function* listBatches<Item>(items: readonly Item[]): Generator<readonly Item[]> {
  for (let from = 0; from < items.length; from += BATCH_SIZE) yield items.slice(from, from + BATCH_SIZE);
}

/** Returns the items with their entries in full. */
export function* withDetails<Item extends Pick<OrderedEntry, 'entry'>>(items: readonly Item[]): Rendering<Item[]> {
  const { entries } = yield { entries: items.map(({ entry }) => entry), runs: [] };
  return items.map((item, index) => ({ ...item, entry: entries[index] ?? item.entry }));
}

export function* renderEntries<Item extends Pick<OrderedEntry, 'entry'>>(
  items: readonly Item[],
  render: (item: Item) => string,
): Rendering {
  for (const batch of listBatches(items)) yield (yield* withDetails(batch)).map(render).join('');
}

export function* renderRuns(outlines: readonly Run[], render: (run: Run) => string): Rendering {
  for (const outline of outlines) {
    const { runs } = yield { entries: [], runs: [outline] };
    yield runs.map(render).join('');
  }
}

export function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

/** Renders a report whose subject has all details. */
export function toText(rendering: Rendering): string {
  let text = '';
  let step = rendering.next();
  while (!step.done) {
    if (typeof step.value === 'string') text += step.value;
    step = rendering.next(typeof step.value === 'string' ? NO_DETAILS : step.value);
  }
  return text;
}
