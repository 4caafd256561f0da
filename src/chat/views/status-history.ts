/** The history that `status --since` adds: availability, unhealthy periods, revision changes and timeline entries. */
import { truncate } from '../../domain/common/truncate.ts';
import { orderTimeline } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { AvailabilityHistory } from '../../domain/watch/availability.ts';
import { formatEarlierEntries, HISTORY_CARD, formatAvailability } from '../../messages/cards/status.ts';
import { shortTime } from '../../messages/cards/values.ts';
import { formatDuration } from '../../text/time.ts';
import { heading, message, note, table, text } from '../build.ts';
import type { Block, Message } from '../message.ts';

/** Maximum number of entries listed. The `timeline` command shows all of them. */
const MAX_ENTRIES = 30;

const MAX_ENTRY_LENGTH = 160;

export interface HistoryView {
  readonly cluster: string;
  /** Length of the requested period, in ms. */
  readonly ms: number;
  readonly entries: readonly TimelineEntry[];
  readonly history: AvailabilityHistory;
}

/** Builds the history message that is posted in the thread of the status card. */
export function historyMessage({ cluster, ms, entries, history }: HistoryView): Message {
  const title = HISTORY_CARD.title(cluster, formatDuration(ms));
  return message(title, 'neutral', [heading(title), ...historyBlocks(history), ...entryBlocks(cluster, entries)]);
}

/** Lists entries in chronological order. Revision changes are skipped because they have their own table. */
function entryBlocks(cluster: string, entries: readonly TimelineEntry[]): readonly Block[] {
  const listed = orderTimeline(entries).filter(({ entry }) => entry.kind !== 'revision-changed');
  if (listed.length === 0) return [note(HISTORY_CARD.noEntries())];
  const omitted = listed.length - MAX_ENTRIES;
  return [
    table(
      HISTORY_CARD.entryColumns(),
      listed
        .slice(-MAX_ENTRIES)
        .map(({ entry }) => [shortTime(entry.happenedAt), truncate(entry.text, MAX_ENTRY_LENGTH)]),
    ),
    ...(omitted > 0 ? [note(formatEarlierEntries(omitted, cluster))] : []),
  ];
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
            HISTORY_CARD.outageColumns(),
            outages
              .slice(-MAX_OUTAGES)
              .map(({ from, to }) => [shortTime(from), shortTime(to), formatDuration(to - from)]),
          ),
        ]),
    ...truncationNote(outages.length - MAX_OUTAGES, HISTORY_CARD.moreOutages),
    ...(revisions.length === 0
      ? [note(HISTORY_CARD.noRevisions())]
      : [
          table(
            HISTORY_CARD.revisionColumns(),
            revisions.slice(-MAX_REVISIONS).map((entry) => [shortTime(entry.happenedAt), entry.text]),
          ),
        ]),
    ...truncationNote(revisions.length - MAX_REVISIONS, HISTORY_CARD.moreRevisions),
  ];
}

function truncationNote(more: number, format: (count: number) => string): readonly Block[] {
  return more <= 0 ? [] : [note(format(more))];
}
