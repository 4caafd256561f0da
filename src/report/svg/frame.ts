/** Layout of the timeline chart: dimensions, the time scale, axis ticks and text measurement. */
import type { ReportSubject, TimeRange } from '../../domain/incident/report-subject.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../domain/time/units.ts';

export const WIDTH = 1280;
/** In a report, the chart is scaled to the window, and must stay legible in half a screen. */
export const PAGE_WIDTH = 960;
export const PHONE_WIDTH = 360;
export const RIGHT = 24;
export const TOP = 66;

export interface Frame {
  /** The displayed time range, which is the report's range with some padding on both sides. */
  readonly range: TimeRange;
  readonly width: number;
  /** The x coordinate of the left edge of the plot area. */
  readonly left: number;
  /** Maps a timestamp to an x coordinate, clamped to the plot area. */
  readonly x: (at: number) => number;
}

const MIN_RANGE_MS = 10_000;

/** The chart may always show this much history before an incident was opened, however short the incident. */
const MIN_LEAD_MS = 30 * 60_000;

/**
 * Returns the time range to plot. Events that led to an incident can be days old, so the history before the incident is
 * limited to the incident's own duration or `MIN_LEAD_MS`, whichever is longer. Older entries are drawn at the
 * left edge.
 */
export function computePlotRange({ range, madeAt, incident }: ReportSubject): TimeRange {
  if (range === null) return { from: madeAt - 60_000, to: madeAt };
  if (incident === null) return range;
  const lead = Math.max(MIN_LEAD_MS, range.to - incident.opened.at);
  return { from: Math.min(range.to, Math.max(range.from, incident.opened.at - lead)), to: range.to };
}

/**
 * Pads a time range on both sides. Apart from a small minimum, the padding at the end does not extend past `madeAt`,
 * the time at which the report was generated.
 */
export function padRange({ from, to }: TimeRange, madeAt: number): TimeRange {
  const padding = Math.max(MIN_RANGE_MS, to - from) * 0.02;
  return {
    from: Math.floor(from - padding),
    to: Math.ceil(Math.max(to + padding * 0.25, Math.min(to + padding, madeAt))),
  };
}

export function buildFrame(range: TimeRange, longestName: number, width: number): Frame {
  const left = Math.round(Math.min(220, width / 3, Math.max(width < PAGE_WIDTH ? 80 : 104, longestName * 7.6 + 32)));
  const scale = (width - left - RIGHT) / (range.to - range.from);
  return {
    range,
    width,
    left,
    x: (at) => round(left + (Math.min(range.to, Math.max(range.from, at)) - range.from) * scale),
  };
}

export function round(value: number): number {
  return Math.round(value * 10) / 10;
}

/** Estimates the width of a text in pixels. The estimate assumes the chart's wide font, so it is rarely too small. */
export function estimateTextWidth(text: string, size = 12): number {
  return text.length * size * 0.62;
}

export function truncateToWidth(text: string, width: number, size = 12): string {
  const maxChars = Math.max(1, Math.floor(width / (size * 0.62)));
  return text.length <= maxChars ? text : `${text.slice(0, maxChars - 1).toWellFormed()}…`;
}

const TICK_INTERVALS = [
  ...[1, 2, 5, 10, 15, 30].map((n) => n * SECOND_MS),
  ...[1, 2, 5, 10, 15, 30].map((n) => n * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((n) => n * HOUR_MS),
  ...[1, 2, 7, 14, 28, 91, 182, 364].map((n) => n * DAY_MS),
];

export interface Tick {
  readonly at: number;
  /** The tick label, such as `14:30`, `14:30:05` or `23 Nov 2026`. */
  readonly label: string;
  /** The date shown below the label at the first tick and at the first tick of each day. Null for other ticks. */
  readonly date: string | null;
}

export function computeTicks({ from, to }: TimeRange, maxTicks: number): readonly Tick[] {
  const step =
    TICK_INTERVALS.find((each) => (to - from) / each <= maxTicks) ??
    Math.ceil((to - from) / maxTicks / DAY_MS) * DAY_MS;
  const ticks: Tick[] = [];
  let day: string | null = null;
  for (let at = Math.ceil(from / step) * step; at <= to; at += step) {
    const date = formatTickDate(at);
    const label = step >= DAY_MS ? date : formatTickTime(at, step);
    ticks.push({ at, label, date: step < DAY_MS && date !== day ? date : null });
    day = date;
  }
  return ticks;
}

function formatTickTime(at: number, step: number): string {
  return new Date(at).toISOString().slice(11, step < MINUTE_MS ? 19 : 16);
}

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

function formatTickDate(at: number): string {
  const time = new Date(at);
  return `${time.getUTCDate()} ${MONTHS[time.getUTCMonth()] ?? ''} ${time.getUTCFullYear()}`;
}
