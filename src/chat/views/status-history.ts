/** The history that `status --since` adds: availability, unhealthy periods, revision changes and incidents. */
import type { AvailabilityHistory } from '../../domain/watch/availability.ts';
import { HISTORY_CARD, formatAvailability } from '../../messages/cards/status.ts';
import { clockTime, formatDuration } from '../../text/time.ts';
import { heading, message, note, table, text } from '../build.ts';
import type { Block, Message } from '../message.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { truncateTitle } from '../../text/grammar.ts';

const MAX_INCIDENTS = 20;
const MAX_TITLE_LENGTH = 80;

export interface HistoryView {
  readonly cluster: string;
  /** Length of the requested period, in ms. */
  readonly ms: number;
  /** The incidents that were open during the period, oldest first. */
  readonly incidents: readonly Incident[];
  readonly history: AvailabilityHistory;
  readonly now: number;
}

/** Builds the history message that is posted in the thread of the status card. */
export function historyMessage({ cluster, ms, incidents, history, now }: HistoryView): Message {
  const title = HISTORY_CARD.title(cluster, formatDuration(ms));
  return message(title, 'neutral', [
    heading(title),
    ...historyBlocks(history, now),
    ...incidentBlocks(cluster, incidents, now),
  ]);
}

function incidentBlocks(cluster: string, incidents: readonly Incident[], now: number): readonly Block[] {
  if (incidents.length === 0) return [note(HISTORY_CARD.noIncidents())];
  const rows = incidents.map(({ id, opened, state, title }) => [
    clockTime(opened.at, now),
    id,
    state,
    truncateTitle(title, MAX_TITLE_LENGTH),
  ]);
  return lastRowsBlocks(HISTORY_CARD.incidentColumns(), rows, MAX_INCIDENTS, (more) =>
    HISTORY_CARD.moreIncidents(more, cluster),
  );
}

const MAX_OUTAGES = 10;
const MAX_REVISIONS = 20;

function historyBlocks(history: AvailabilityHistory, now: number): readonly Block[] {
  const outages = history.outages.map(({ from, to }) => [
    clockTime(from, now),
    clockTime(to, now),
    formatDuration(to - from),
  ]);
  const revisions = history.revisions.map((entry) => [clockTime(entry.happenedAt, now), entry.text]);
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
