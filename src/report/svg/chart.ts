/**
 * Renders a timeline as an SVG chart with one swimlane per member. Rows for the incident, each problem, other findings,
 * runs, approvals, notes and outages are above the lanes; the instances, the UTC time axis and the legend are below. The SVG has no scripts or external
 * resources. As a file of its own, it includes every entry with its text as a tooltip.
 */
import {
  buildSwimlanes,
  getOutageDuration,
  findOutages,
  type Swimlane,
  type Outage,
} from '../../domain/incident/swimlanes.ts';
import type { ReportSubject, TimeRange } from '../../domain/incident/report-subject.ts';
import { CHART_MESSAGES } from '../../messages/report/page.ts';
import { formatDurationRange, formatReportRange } from '../../messages/report/common.ts';
import { formatRoundedRange } from '../../messages/report/rounding.ts';
import { formatReportTitle } from '../../messages/report/title.ts';
import type { OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { escapeXml } from '../escape-xml.ts';
import { joinLines, renderEntries, type Rendering, toText } from '../rendering.ts';
import {
  computeTicks,
  truncateToWidth,
  buildFrame,
  computePlotRange,
  PAGE_WIDTH,
  PHONE_WIDTH,
  RIGHT,
  round,
  padRange,
  TOP,
  WIDTH,
  estimateTextWidth,
  type Frame,
} from './frame.ts';
import { renderGradientDefinitions, renderLaneBars } from './lane-bars.ts';
import { renderLegend } from './legend.ts';
import { renderRasterMarks, renderMark, getSymbol, type ChartRow, type Mark } from './marks.ts';
import { buildStyleSheet, type Theme } from './palette.ts';
import { renderMilestoneLabels, renderRunBars } from './runs-row.ts';
import {
  buildInstanceLanes,
  buildProblemLanes,
  renderTitledLane,
  TITLED_LANE_HEIGHT,
  type TitledLane,
} from './titled-lanes.ts';

/** The maximum number of swimlanes. A chart with more members would be unreadable. */
const MAX_LANES = 64;
/** The rows above the swimlanes, from the top. */
const ROWS: Readonly<Record<Exclude<ChartRow, 'member'>, { readonly label: string; readonly height: number }>> = {
  incident: { label: 'incident', height: 30 },
  finding: { label: 'findings', height: 22 },
  run: { label: 'runs', height: 26 },
  approval: { label: 'approvals', height: 22 },
  note: { label: 'notes', height: 22 },
  log: { label: 'log', height: 16 },
};

/**
 * Only `whole` has the row `log`. `bare` omits the entry tooltips and is meant for rasterizing. `embedded` omits the chart title, because the
 * surrounding page has its own. `phone` is a narrow chart without either. It must follow an `embedded` one, whose
 * styles and gradients it uses.
 */
export type Detail = 'whole' | 'bare' | 'embedded' | 'phone';
const WIDTHS: Readonly<Record<Detail, number>> = {
  whole: WIDTH,
  bare: WIDTH,
  embedded: PAGE_WIDTH,
  phone: PHONE_WIDTH,
};
const TITLE_HEIGHT = 32;

export function renderSvgReport(subject: ReportSubject, theme: Theme = 'auto', detail: Detail = 'whole'): string {
  return toText(renderChart(subject, theme, detail));
}

export function* renderChart(subject: ReportSubject, theme: Theme = 'auto', detail: Detail = 'whole'): Rendering {
  const plotRange = computePlotRange(subject);
  const shown = padRange(plotRange, subject.madeAt);
  const all = buildSwimlanes({ ...subject, range: shown });
  const lanes = all.slice(0, MAX_LANES);
  const names = lanes.map((lane) => nameOf(lane, subject));
  const width = WIDTHS[detail];
  const frame = buildFrame(shown, Math.max(0, ...names.map((name) => name.length)), width);
  const problems = buildProblemLanes(subject);
  const instances = buildInstanceLanes(subject);
  const rows = renderRows(subject, lanes, { problems: problems.lanes, instances: instances.lanes }, frame, detail);
  const left = all.length - lanes.length;
  const key = renderLegend({
    lanes,
    symbols: subject.entries.map(({ entry }) => getSymbol(entry, subject)),
    y: rows.bottom + 58,
    right: Math.max(PHONE_WIDTH + 12, width - RIGHT),
  });
  const height = key.bottom + 14;
  const above = detail === 'embedded' ? TITLE_HEIGHT : 0;
  const more = `${formatOlderEntriesNotice(subject, plotRange)}${left > 0 ? CHART_MESSAGES.notDrawn(left) : ''}${CHART_MESSAGES.moreProblems(problems.omitted)}${CHART_MESSAGES.moreInstances(instances.omitted)}`;
  const period = detail === 'embedded' ? '' : `${formatReportRange(subject)} `;
  const description = escapeXml(CHART_MESSAGES.description(formatReportRange(subject), more));
  const phoneBox = `0 ${TOP - 6} ${width} ${height - TOP}`;
  const opening =
    detail === 'phone'
      ? [`<svg class="lt" viewBox="${phoneBox}" role="img" aria-label="${description}">`]
      : [
          `<svg xmlns="http://www.w3.org/2000/svg" class="lt" viewBox="0 ${above} ${width} ${height - above}" width="${width}" height="${height - above}" role="img" aria-labelledby="lt-title lt-desc">`,
          `<title id="lt-title">${escapeXml(formatReportTitle(subject))}</title>`,
          `<desc id="lt-desc">${description}</desc>`,
          `<style>${buildStyleSheet(theme)}</style>`,
          `<defs>${renderGradientDefinitions(lanes)}</defs>`,
          `<rect width="${width}" height="${height}" class="lt-page"/>`,
          above > 0
            ? ''
            : `<text x="20" y="30" class="lt-head lt-ink">${escapeXml(truncateToWidth(formatReportTitle(subject), width - 60, 18))}</text>`,
          `<text x="20" y="50" class="lt-faint">${escapeXml(`${period}Times are UTC.${more}`)}</text>`,
        ];
  yield joinLines([...opening, ...renderGrid(frame, rows), ...rows.parts]);
  if (detail === 'bare' || detail === 'phone') yield joinLines(renderRasterMarks(rows.drawn.map(rows.placeMark)));
  else yield* renderEntries(rows.drawn, (ordered) => `${renderMark(rows.placeMark(ordered))}\n`);
  yield joinLines([key.text, '</svg>']);
}

function formatOlderEntriesNotice({ entries }: ReportSubject, { from }: TimeRange): string {
  const count = entries.filter(({ entry }) => entry.happenedAt < from).length;
  if (count === 0) return '';
  return CHART_MESSAGES.older(count);
}

function nameOf({ cluster, member }: Swimlane, subject: ReportSubject): string {
  return subject.cluster === null ? `${cluster ?? '?'}/${member}` : member;
}

interface Rows {
  readonly parts: readonly string[];
  /** The entries that have a mark. */
  readonly drawn: readonly OrderedEntry[];
  readonly placeMark: (ordered: OrderedEntry) => Mark;
  /** The y coordinate at which the last swimlane ends. */
  readonly bottom: number;
}

function renderRows(
  subject: ReportSubject,
  lanes: readonly Swimlane[],
  titled: Readonly<Record<'problems' | 'instances', readonly TitledLane[]>>,
  frame: Frame,
  detail: Detail,
): Rows {
  const parts: string[] = [];
  const middle = new Map<string, { readonly y: number; readonly height: number }>();
  const outages = listVisibleOutages(subject, frame);
  let y = TOP;
  const laneKey = new Set(lanes.map(({ cluster, member }) => `${cluster ?? ''}/${member}`));
  const keyOf = (entry: TimelineEntry): string => {
    const { row } = getSymbol(entry, subject);
    if (row !== 'member') return row;
    const lane = `${entry.cluster ?? ''}/${entry.member ?? ''}`;
    return laneKey.has(lane) ? lane : 'run';
  };
  const isMinor = (entry: TimelineEntry): boolean => keyOf(entry) === 'log' || entry.happenedAt > frame.range.to;
  const drawn = detail === 'whole' ? subject.entries : subject.entries.filter(({ entry }) => !isMinor(entry));
  const used = new Set(drawn.map(({ entry }) => keyOf(entry)));
  const addTitledLanes = (label: keyof typeof titled): void => {
    for (const [index, lane] of titled[label].entries()) {
      if (index === 0) parts.push(renderRowLabel(frame, label, y + TITLED_LANE_HEIGHT / 2, 'lt-faint'));
      parts.push(renderTitledLane(lane, frame, y));
      y += TITLED_LANE_HEIGHT;
    }
  };
  for (const [row, { label, height }] of Object.entries(ROWS)) {
    if (row === 'finding') addTitledLanes('problems');
    if (!used.has(row) && (row !== 'run' || subject.runs.length === 0)) continue;
    middle.set(row, { y: y + height / 2, height });
    parts.push(renderRowLabel(frame, label, y + height / 2, 'lt-faint'));
    if (row === 'run') parts.push(renderRunBars(subject, frame, { y, height }));
    y += height;
  }
  const [laneHeight, gap] = lanes.length <= 8 ? [28, 7] : [20, 5];
  y += 4;
  parts.push(renderRowLabel(frame, 'downtime', y + 9, 'lt-faint'), renderOutageRow(outages, subject, frame, y));
  y += 24;
  const lanesTop = y;
  const bars: string[] = [];
  for (const lane of lanes) {
    const box = { y, height: laneHeight };
    middle.set(`${lane.cluster ?? ''}/${lane.member}`, { y: y + laneHeight / 2, height: laneHeight });
    const name = nameOf(lane, subject);
    bars.push(renderRowLabel(frame, truncateToWidth(name, frame.left - 24), y + laneHeight / 2, 'lt-ink lt-strong'));
    bars.push(
      `<rect x="${frame.left}" y="${y}" width="${frame.width - frame.left - RIGHT}" height="${laneHeight}" class="lt-lane"/>`,
      renderLaneBars(lane, frame, box),
    );
    y += laneHeight + gap;
  }
  const shades = outages.map(({ from, to }) => renderShade(frame.x(from), frame.x(to), lanesTop - 4, y - gap + 4));
  addTitledLanes('instances');
  const placeMark = ({ entry }: OrderedEntry): Mark => {
    const key = keyOf(entry);
    const row = middle.get(key) ?? { y: TOP, height: 20 };
    const place = { x: frame.x(entry.happenedAt), ...row, isLane: laneKey.has(key) };
    return { entry, shape: getSymbol(entry, subject).shape, place };
  };
  const incident = middle.get('incident');
  if (incident !== undefined) parts.push(renderMilestoneLabels(subject, frame, incident.y));
  return { parts: [...shades, ...parts, ...bars], drawn, placeMark, bottom: y };
}

/** Lists the outages that overlap the chart, with their full duration even if they started before the visible range. */
function listVisibleOutages(subject: ReportSubject, { range }: Frame): readonly Outage[] {
  const from = Math.min(range.from, subject.range?.from ?? range.from);
  return findOutages(buildSwimlanes({ ...subject, range: { from, to: range.to } })).filter(({ to }) => to > range.from);
}

function renderRowLabel(frame: Frame, text: string, y: number, kind: string): string {
  return `<text x="${frame.left - 12}" y="${round(y + 4)}" text-anchor="end" class="${kind}">${escapeXml(text)}</text>`;
}

function renderShade(left: number, right: number, top: number, bottom: number): string {
  return `<rect x="${left}" y="${top}" width="${round(Math.max(0.6, right - left))}" height="${bottom - top}" class="lt-some"/>`;
}

/**
 * Draws a thin bar for a partial outage and a full-height labeled bar for a total outage. The bar is translucent where
 * the start or end time is uncertain.
 */
function renderOutageRow(outages: readonly Outage[], { gaps }: ReportSubject, frame: Frame, y: number): string {
  return outages
    .map((outage) => {
      const { from, until, earliest, to, whole } = outage;
      const duration = getOutageDuration([outage], gaps);
      const title = `<title>${whole ? CHART_MESSAGES.totalOutage() : CHART_MESSAGES.partialOutage()}: ${formatDurationRange(duration)}</title>`;
      const attributes = whole
        ? `y="${y}" height="18" rx="2" class="lt-whole"`
        : `y="${y + 6}" height="6" class="lt-bad"`;
      const uncertain = [toPixelRange(frame, earliest, from), toPixelRange(frame, until, to)]
        .filter(({ width }) => width >= 0.5)
        .map(({ x, width }) => `<rect x="${x}" width="${width}" ${attributes} opacity="0.4"/>`);
      const certain = toPixelRange(frame, from, until);
      const bar = `<rect x="${certain.x}" width="${Math.max(0.8, certain.width)}" ${attributes}/>`;
      return `<g>${title}${uncertain.join('')}${bar}${whole ? renderOutageLabel(formatRoundedRange(duration), certain, y) : ''}</g>`;
    })
    .join('');
}

interface PixelRange {
  readonly x: number;
  readonly width: number;
}

function toPixelRange({ x }: Frame, from: number, to: number): PixelRange {
  return { x: x(from), width: round(x(to) - x(from)) };
}

function renderOutageLabel(duration: string | null, { x, width }: PixelRange, y: number): string {
  const caption = [CHART_MESSAGES.totalOutageFor(duration), ...(duration === null ? [] : [duration])].find(
    (text) => estimateTextWidth(text, 11) + 8 < width,
  );
  if (caption === undefined) return '';
  return `<text x="${round(x + width / 2)}" y="${y + 13}" text-anchor="middle" class="lt-small lt-whole-ink">${caption}</text>`;
}

function renderGrid(frame: Frame, { bottom }: Rows): readonly string[] {
  return computeTicks(frame.range, Math.max(4, Math.floor((frame.width - frame.left) / 88))).map(
    ({ at, label, date }) => {
      const x = frame.x(at);
      const under =
        date === null
          ? ''
          : `<text x="${x}" y="${bottom + 32}" text-anchor="middle" class="lt-small lt-faint">${date}</text>`;
      return `<path d="M${x} ${TOP}V${bottom + 4}" class="lt-s-grid"/><text x="${x}" y="${bottom + 18}" text-anchor="middle" class="lt-small lt-ink">${label}</text>${under}`;
    },
  );
}
