/** Draws one lane for each problem: its title, and below that a bar from its start to its end. */
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { listProblemSeries } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { formatRowTitle, shortenTitle } from '../../messages/report/problems.ts';
import { escapeXml } from '../escape-xml.ts';
import { estimateTextWidth, RIGHT, round, truncateToWidth, type Frame } from './frame.ts';

export const PROBLEM_LANE_HEIGHT = 26;
const PROBLEM_BAR_HEIGHT = 8;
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
  const series = listProblemSeries(subject);
  const lanes = series
    .slice(0, MAX_PROBLEM_LANES)
    .toSorted((a, b) => a.first.from - b.first.from)
    .map(({ first, rows }) => ({ title: formatRowTitle({ ...first, title: shortenTitle(first.title) }), rows }));
  return { lanes, omitted: series.length - lanes.length };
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
