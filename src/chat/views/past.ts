/** What `status --since` adds to the card. */
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { orderTimeline } from '../../domain/timeline/timeline-order.ts';
import type { History } from '../../domain/watch/history.ts';
import { heading, message, note, table } from '../build.ts';
import type { Block, Message } from '../message.ts';
import { shortTime } from '../../messages/cards/values.ts';
import { describeDuration } from '../../messages/spans.ts';
import { historyBlocks } from './history.ts';
import { earlierWords, STATUS_CARD } from '../../messages/cards/status.ts';

/** Of the asked span; the timeline has them all. */
const MOST_ENTRIES = 30;

const LONGEST_ENTRY = 160;

export interface PastView {
  readonly cluster: string;
  /** The span that was asked for. */
  readonly ms: number;
  readonly entries: readonly TimelineEntry[];
  readonly history: History;
}

/** In the thread of the card: what the timeline holds of that span. */
export function pastMessage({ cluster, ms, entries, history }: PastView): Message {
  const title = `${cluster}: the last ${describeDuration(ms)}`;
  return message(title, 'neutral', [heading(title), ...historyBlocks(history), ...entryBlocks(cluster, entries)]);
}

/** By when they happened. Who changed revision stands above already. */
function entryBlocks(cluster: string, entries: readonly TimelineEntry[]): readonly Block[] {
  const listed = orderTimeline(entries).filter(({ entry }) => entry.kind !== 'revision-changed');
  if (listed.length === 0) return [note(STATUS_CARD.nothingElse())];
  const left = listed.length - MOST_ENTRIES;
  return [
    table(
      ['when', 'what'],
      listed.slice(-MOST_ENTRIES).map(({ entry }) => [shortTime(entry.happenedAt), cut(entry.text)]),
    ),
    ...(left > 0 ? [note(earlierWords(left, cluster))] : []),
  ];
}

/** The timeline has the whole of it. */
function cut(words: string): string {
  return words.length > LONGEST_ENTRY ? `${words.slice(0, LONGEST_ENTRY - 1).toWellFormed()}…` : words;
}
