/** What `status --since` adds to the card. */
import { orderTimeline } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { AvailabilityHistory } from '../../domain/watch/availability.ts';
import { formatEarlierEntries, STATUS_CARD, formatAvailability } from '../../messages/cards/status.ts';
import { shortTime } from '../../messages/cards/values.ts';
import { plural } from '../../messages/grammar.ts';
import { formatDuration } from '../../messages/time.ts';
import { heading, message, note, table, text } from '../build.ts';
import type { Block, Message } from '../message.ts';

/** Of the asked span; the timeline has them all. */
const MAX_ENTRIES = 30;

const MAX_ENTRY_LENGTH = 160;

export interface HistoryView {
  readonly cluster: string;
  /** The span that was asked for. */
  readonly ms: number;
  readonly entries: readonly TimelineEntry[];
  readonly history: AvailabilityHistory;
}

/** In the thread of the card: what the timeline holds of that span. */
export function historyMessage({ cluster, ms, entries, history }: HistoryView): Message {
  const title = `${cluster}: the last ${formatDuration(ms)}`;
  return message(title, 'neutral', [heading(title), ...historyBlocks(history), ...entryBlocks(cluster, entries)]);
}

/** By when they happened. Who changed revision stands above already. */
function entryBlocks(cluster: string, entries: readonly TimelineEntry[]): readonly Block[] {
  const listed = orderTimeline(entries).filter(({ entry }) => entry.kind !== 'revision-changed');
  if (listed.length === 0) return [note(STATUS_CARD.nothingElse())];
  const omitted = listed.length - MAX_ENTRIES;
  return [
    table(
      ['when', 'what'],
      listed.slice(-MAX_ENTRIES).map(({ entry }) => [shortTime(entry.happenedAt), truncateEntry(entry.text)]),
    ),
    ...(omitted > 0 ? [note(formatEarlierEntries(omitted, cluster))] : []),
  ];
}

/** The timeline has the whole of it. */
function truncateEntry(entryText: string): string {
  return entryText.length > MAX_ENTRY_LENGTH
    ? `${entryText.slice(0, MAX_ENTRY_LENGTH - 1).toWellFormed()}…`
    : entryText;
}

const MAX_OUTAGES = 10;
const MAX_REVISIONS = 20;

function historyBlocks(history: AvailabilityHistory): readonly Block[] {
  const { outages, revisions } = history;
  return [
    text(formatAvailability(history)),
    ...(outages.length === 0
      ? []
      : [
          table(
            [STATUS_CARD.outFrom(), 'until', 'for'],
            outages
              .slice(-MAX_OUTAGES)
              .map(({ from, to }) => [shortTime(from), shortTime(to), formatDuration(to - from)]),
          ),
        ]),
    ...truncationNote(outages.length - MAX_OUTAGES, 'earlier time'),
    ...(revisions.length === 0
      ? [note(STATUS_CARD.noRevisions())]
      : [
          table(
            ['when', 'revision'],
            revisions.slice(-MAX_REVISIONS).map((entry) => [shortTime(entry.happenedAt), entry.text]),
          ),
        ]),
    ...truncationNote(revisions.length - MAX_REVISIONS, 'earlier change'),
  ];
}

function truncationNote(more: number, what: string): readonly Block[] {
  return more <= 0 ? [] : [note(`${plural(more, what)} left out.`)];
}
