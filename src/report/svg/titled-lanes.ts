/** Draws one lane for each problem and each group of instances: its title, and below that a bar for each occurrence. */
import { toInstanceGroup } from '../../domain/cluster/impact.ts';
import { toInstanceLabel } from '../../domain/cluster/instances.ts';
import { type InstanceDowntime, listDowntimes, type Span } from '../../domain/incident/instance-downtime.ts';
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { listProblemSeries } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { formatPastCondition } from '../../messages/impact.ts';
import {
  type DowntimeGroup,
  getPossibleDowntime,
  groupDowntimes,
  listStorageFailures,
} from '../../messages/report/instances.ts';
import { formatRowTitle, shortenTitle } from '../../messages/report/problems.ts';
import { formatRoundedRange } from '../../messages/report/rounding.ts';
import { capitalize } from '../../text/grammar.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import { escapeXml } from '../escape-xml.ts';
import { estimateTextWidth, type Frame, RIGHT, round, truncateToWidth } from './frame.ts';

export const TITLED_LANE_HEIGHT = 26;
const BAR_HEIGHT = 8;
const MAX_LANES = 10;

/** It is solid from `from` to `until`, and translucent from `after` to `to`. */
type Bar = Omit<Span, 'member'>;

export interface TitledLane {
  readonly title: string;
  readonly bars: readonly Bar[];
  /** Its instances kept running. */
  readonly isMild: boolean;
}

/** The worst lanes in the order of their start, and the number of the others. */
export interface TitledLanes {
  readonly lanes: readonly TitledLane[];
  readonly omitted: number;
}

/** A problem that returns keeps its lane. */
export function buildProblemLanes(subject: ReportSubject): TitledLanes {
  return selectLanes(
    listProblemSeries(subject).map(({ first, rows }) => ({
      title: formatRowTitle({ ...first, title: shortenTitle(first.title) }),
      bars: toBars(rows, subject),
      isMild: false,
    })),
  );
}

/** The lanes have the durations of the table. Instances share one only if they were affected at the same time. */
export function buildInstanceLanes(subject: ReportSubject): TitledLanes {
  if (subject.incident === null && subject.run === null) return selectLanes([]);
  const downtimes = listDowntimes(subject.record.instances, subject.knownUntil).filter(({ spans }) => spans.length > 0);
  const toKey = (downtime: InstanceDowntime): string =>
    `${downtime.spans[0]?.after} ${formatRoundedRange(getPossibleDowntime(downtime))}`;
  return selectLanes([
    ...listStorageFailures(subject).map(({ users, effect, rows }) => ({
      title: `${capitalize(users)} ${effect}`,
      bars: toBars(rows, subject),
      isMild: false,
    })),
    ...groupDowntimes(downtimes, toKey).map((group) => buildInstanceLane(group, subject)),
  ]);
}

function buildInstanceLane(group: DowntimeGroup, { range }: ReportSubject): TitledLane {
  const { condition } = group[0];
  const names = formatInstanceNames(toInstanceGroup(group.map(({ name }) => toInstanceLabel(name))));
  return {
    title: `${names} ${formatPastCondition(condition, group.length)}`,
    bars: group.flatMap((downtime) => toInstanceBars(downtime, range?.to ?? 0)),
    isMild: condition === 'unmanaged',
  };
}

/** An instance that was not seen running again may have been affected until the end. */
function toInstanceBars({ condition, isOngoing, spans }: InstanceDowntime, end: number): readonly Bar[] {
  return spans.map((span) => ({
    ...span,
    ...(condition === 'unknown' && { until: span.from }),
    ...(isOngoing && span === spans.at(-1) && { to: Math.max(span.to, end) }),
  }));
}

function toBars(rows: readonly ProblemRow[], { knownUntil }: ReportSubject): readonly Bar[] {
  return rows.map(({ from, end }) => ({ after: null, from, until: end?.at ?? knownUntil, to: end?.at ?? knownUntil }));
}

function selectLanes(worstFirst: readonly TitledLane[]): TitledLanes {
  const lanes = worstFirst.slice(0, MAX_LANES).toSorted((a, b) => findStart(a) - findStart(b));
  return { lanes, omitted: worstFirst.length - lanes.length };
}

function findStart({ bars }: TitledLane): number {
  return bars.reduce((first, { after, from }) => Math.min(first, after ?? from), Infinity);
}

export function renderTitledLane(lane: TitledLane, frame: Frame, y: number): string {
  const { x, left, width } = frame;
  const top = y + TITLED_LANE_HEIGHT - BAR_HEIGHT - 2;
  const renderBar = (from: number, to: number): string =>
    `<rect x="${x(from)}" y="${top}" width="${round(Math.max(2, x(to) - x(from)))}" height="${BAR_HEIGHT}" rx="2"/>`;
  const uncertain = lane.bars.filter(({ after, until, to }) => after !== null || until < to);
  const possible = new Set(uncertain.map(({ after, from, to }) => renderBar(after ?? from, to)));
  const certain = new Set(lane.bars.map(({ from, until }) => renderBar(from, until)));
  const bars = `<g class="${lane.isMild ? 'lt-faint' : 'lt-bad'}"><g opacity="0.4">${[...possible].join('')}</g>${[...certain].join('')}</g>`;
  const label = truncateToWidth(lane.title, width - RIGHT - left, 11);
  const at = round(Math.max(left, Math.min(x(findStart(lane)), width - RIGHT - estimateTextWidth(label, 11))));
  const text = `<text x="${at}" y="${top - 3}" class="lt-small lt-ink">${escapeXml(label)}</text>`;
  return `<g><title>${escapeXml(lane.title)}</title>${bars}${text}</g>`;
}
