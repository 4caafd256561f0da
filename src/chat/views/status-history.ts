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
  const rows = listed.map(({ entry }) => [shortTime(entry.happenedAt), truncate(entry.text, MAX_ENTRY_LENGTH)]);
  return lastRowsBlocks(HISTORY_CARD.entryColumns(), rows, MAX_ENTRIES, (more) => formatEarlierEntries(more, cluster));
}

const MAX_OUTAGES = 10;
const MAX_REVISIONS = 20;

function historyBlocks(history: AvailabilityHistory): readonly Block[] {
  const outages = history.outages.map(({ from, to }) => [shortTime(from), shortTime(to), formatDuration(to - from)]);
  const revisions = history.revisions.map((entry) => [shortTime(entry.happenedAt), entry.text]);
  return [
    text(formatAvailability(history)),
    ...lastRowsBlocks(HISTORY_CARD.outageColumns(), outages, MAX_OUTAGES, HISTORY_CARD.moreOutages),
    ...lastRowsBlocks(HISTORY_CARD.revisionColumns(), revisions, MAX_REVISIONS, HISTORY_CARD.moreRevisions),
    ...(revisions.length === 0 ? [note(HISTORY_CARD.noRevisions())] : []),
  ];
}

/** Builds a table of the last rows, and a note that counts the earlier ones. */
function lastRowsBlocks(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
  limit: number,
  formatMore: (count: number) => string,
): readonly Block[] {
  if (rows.length === 0) return [];
  return [table(columns, rows.slice(-limit)), ...(rows.length > limit ? [note(formatMore(rows.length - limit))] : [])];
}
