/** Draws the run bars, labeled with what each run does, and the labels next to the flags that mark incident events. */
import type { Run } from '../../domain/run/run.ts';
import { escapeXml } from '../escape-xml.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { formatReportRunSummary } from '../../messages/report/common.ts';
import { round, estimateTextWidth, type Frame } from './frame.ts';
import { formatRunAction } from '../../messages/cards/values.ts';
import { getSymbol } from './marks.ts';

interface RowBox {
  readonly y: number;
  readonly height: number;
}

/** Draws one bar per run from its start to its end. The bar of a run that never started begins at its creation time. */
export function renderRunBars(
  { runs, range }: ReportSubject,
  { x, range: shown, width: edge }: Frame,
  row: RowBox,
): string {
  if (range === null) return '';
  return runs
    .map((run, index) => {
      const from = run.startedAt ?? run.createdAt;
      const to = run.endedAt ?? shown.to;
      if (to < shown.from || from > shown.to) return '';
      const [left, right] = [x(from), x(to)];
      const width = round(Math.max(3, right - left));
      const frameClass = isGood(run) ? 'lt-s-good' : 'lt-s-bad';
      const dash = isGood(run) ? '' : ' stroke-dasharray="4 3"';
      const next = runs[index + 1];
      const label = renderRunLabel(run, { left, width, limit: next === undefined ? edge : x(next.createdAt) }, row);
      const rect = `x="${left}" y="${row.y + 4}" width="${width}" height="${row.height - 8}" rx="3"`;
      return `<g><title>${escapeXml(`${run.id} ${run.strategy}: ${formatReportRunSummary(run)}`)}</title><rect ${rect} class="lt-run"/><rect ${rect} class="${frameClass}" stroke-width="1.4"${dash}/>${label}</g>`;
    })
    .join('');
}

interface RunBar {
  readonly left: number;
  readonly width: number;
  /** Where the next bar begins, or the chart ends. */
  readonly limit: number;
}

/** Puts the longest label that fits inside the bar or after it. */
function renderRunLabel(run: Run, { left, width, limit }: RunBar, row: RowBox): string {
  const action = formatRunAction(run, 'base');
  for (const text of [run.state === 'succeeded' ? action : `${action} (${run.state})`, run.state]) {
    const needed = estimateTextWidth(text, 11) + 14;
    if (needed < width) return renderLabel(text, left + 7, row, 'lt-run-ink');
    if (left + width + needed < limit) return renderLabel(text, round(left + width + 12), row, 'lt-ink');
  }
  return '';
}

function renderLabel(text: string, x: number, { y, height }: RowBox, kind: string): string {
  return `<text x="${x}" y="${y + height / 2 + 4}" class="lt-small ${kind}">${escapeXml(text)}</text>`;
}

function isGood({ state }: Run): boolean {
  return state === 'succeeded' || state === 'running' || state === 'approved' || state === 'awaiting-approval';
}

/**
 * Labels the flags that mark incident events. Adjacent flags share one label, and a label that would overlap another is
 * omitted. The flags themselves are always drawn.
 */
export function renderMilestoneLabels(
  subject: ReportSubject,
  { x, left: start, width: edge }: Frame,
  y: number,
): string {
  const groups = groupFlags(subject, x);
  let free = start;
  return groups
    .flatMap(({ first, last, labels }, index) => {
      const text = labels.join(', ');
      const width = estimateTextWidth(text, 11);
      const isRight = last + 12 + width < (groups[index + 1]?.first ?? edge);
      // Put the label to the left of the flag if there is no room on the right, as at the end of the chart.
      const left = isRight ? last + 12 : first - 6 - width;
      if (left < Math.max(free, (groups[index - 1]?.last ?? 0) + 10)) return [];
      free = (isRight ? left + width : last) + 8;
      return [`<text x="${round(left)}" y="${y}" class="lt-small lt-ink">${escapeXml(text)}</text>`];
    })
    .join('');
}

interface FlagGroup {
  readonly first: number;
  last: number;
  readonly labels: string[];
}

/** Groups the flag marks of incident events that are too close together to fit a label between them. */
function groupFlags(subject: ReportSubject, x: Frame['x']): readonly FlagGroup[] {
  const groups: FlagGroup[] = [];
  for (const { entry } of subject.entries) {
    if (getSymbol(entry, subject).shape !== 'flag') continue;
    const at = x(entry.happenedAt);
    const word = entry.kind.slice('incident-'.length);
    const group = groups.at(-1);
    if (group === undefined || at - group.last > 16) {
      groups.push({ first: at, last: at, labels: [word] });
    } else {
      group.last = at;
      group.labels.push(word);
    }
  }
  return groups;
}
