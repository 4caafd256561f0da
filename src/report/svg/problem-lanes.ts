/** Draws one lane for each problem: its title, and below that a bar from its start to its end. */
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { listWorstProblems, type ReportSubject } from '../../domain/incident/report-subject.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import { formatRowTitle } from '../../messages/report/problems.ts';
import { escapeXml } from '../escape-xml.ts';
import { estimateTextWidth, RIGHT, round, truncateToWidth, type Frame } from './frame.ts';

export const PROBLEM_LANE_HEIGHT = 26;
export const PROBLEM_BAR_HEIGHT = 8;
const MAX_PROBLEM_LANES = 10;

/** A problem that returns keeps its lane. */
export interface ProblemLane {
  readonly title: string;
  readonly rows: readonly ProblemRow[];
}

/** Returns the lanes of the most harmful problems in the order of their start, and the number of the others. */
export function buildProblemLanes(subject: ReportSubject): {
  readonly lanes: readonly ProblemLane[];
  readonly omitted: number;
} {
  const groups = groupBy(listWorstProblems(subject), ({ title, members }) => `${members.join()} ${title}`);
  const getStart = ({ rows }: ProblemLane): number => rows.reduce((first, { from }) => Math.min(first, from), Infinity);
  const lanes = groups
    .slice(0, MAX_PROBLEM_LANES)
    .flatMap((rows) => (rows[0] === undefined ? [] : { title: formatRowTitle(rows[0]), rows }))
    .toSorted((a, b) => getStart(a) - getStart(b));
  return { lanes, omitted: groups.length - lanes.length };
}

/** Returns the index of the lane whose problem the entry reports, or -1. */
export function findProblemLane(lanes: readonly ProblemLane[], { kind, finding, members = [] }: TimelineEntry): number {
  if (kind !== 'finding-appeared' && kind !== 'finding-cleared' && kind !== 'watch-said') return -1;
  const reports = (row: ProblemRow): boolean =>
    row.kind === finding && (row.members.length === 0 || members.some((member) => row.members.includes(member)));
  return lanes.findIndex(({ rows: [first] }) => first !== undefined && reports(first));
}

export function renderProblemLane(
  { title, rows }: ProblemLane,
  { knownUntil }: ReportSubject,
  frame: Frame,
  y: number,
): string {
  const { x, left, width } = frame;
  const top = y + PROBLEM_LANE_HEIGHT - PROBLEM_BAR_HEIGHT - 2;
  const bars = rows.map(({ from, end }) => {
    const length = round(Math.max(2, x(end?.at ?? knownUntil) - x(from)));
    return `<rect x="${x(from)}" y="${top}" width="${length}" height="${PROBLEM_BAR_HEIGHT}" rx="2" class="lt-bad"/>`;
  });
  const label = truncateToWidth(title, width - RIGHT - left, 11);
  const start = rows.reduce((first, { from }) => Math.min(first, x(from)), Infinity);
  const at = round(Math.max(left, Math.min(start, width - RIGHT - estimateTextWidth(label, 11))));
  const text = `<text x="${at}" y="${top - 3}" class="lt-small lt-ink">${escapeXml(label)}</text>`;
  return `<g><title>${escapeXml(title)}</title>${bars.join('')}${text}</g>`;
}
