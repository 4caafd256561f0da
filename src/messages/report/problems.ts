/** Words an incident's problems, and builds their table with the exact times. The caller escapes the text. */
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import { truncate } from '../../domain/common/truncate.ts';
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { createStartFinder, measureRows } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { capitalize, listTruncated } from '../../text/grammar.ts';
import { formatRunAction } from '../cards/values.ts';
import { END_REASONS } from '../probe-changes.ts';
import { type Block, table } from './blocks.ts';
import { formatDurationRange, formatTimestamp } from './common.ts';

export function buildProblemTable(subject: ReportSubject): readonly Block[] {
  const findStart = createStartFinder(subject);
  const rows = subject.problems.map((row) => [
    formatRowTitle(row),
    formatTimestamp(row.from, subject),
    row.end === null ? 'not ended' : formatTimestamp(row.end.at, subject),
    formatDurationRange(measureRows(subject, [row], findStart)),
    formatRowEnd(row, subject),
  ]);
  return table(['Problem', 'First seen', 'Seen to have ended', 'Duration', 'Ended by'], rows);
}

const MAX_TITLE_LENGTH = 90;

/** Lockstep 0.6.0 and earlier stored long titles, with their details after a colon. */
export function shortenTitle(title: string): string {
  return truncate(toVisibleLine(title).replace(/(?<=.)[:;] .*|\.$/, ''), MAX_TITLE_LENGTH);
}

export function formatRowTitle({ title, members, sharesTitle }: ProblemRow): string {
  return toVisibleLine(sharesTitle === true && members.length > 0 ? `${title} (${listTruncated(members)})` : title);
}

function formatRowEnd({ end, run }: ProblemRow, { incident }: ReportSubject): string {
  if (end === null) return incident?.resolved == null ? 'Still open' : 'Still open when the incident was resolved';
  if (run !== null) return `${capitalize(formatRunAction(run, 'ongoing'))} (run ${run.id})`;
  if (end.reason === 'cleared') return 'Went away, or was fixed outside Lockstep';
  if (end.reason === 'eased') return 'Eased to a warning';
  return end.reason === 'accepted' ? 'Accepted by an operator' : capitalize(END_REASONS[end.reason]);
}
