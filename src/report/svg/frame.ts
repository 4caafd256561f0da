/** Where things stand in the picture: the scale of time, and the rows from top to bottom. Pure. */
import type { ReportSubject, TimeRange } from '../../domain/incident/report-subject.ts';

export const WIDTH = 1280;
export const RIGHT = 24;
export const TOP = 66;

export interface Frame {
  /** Shown range: a little more than the subject's on both sides. */
  readonly range: TimeRange;
  /** Left edge of the time area. */
  readonly left: number;
  /** Position of a moment, held inside the area. */
  readonly x: (at: number) => number;
}

const MIN_RANGE_MS = 10_000;

/** So long a time before an incident is always shown, in ms. */
const MIN_LEAD_MS = 30 * 60_000;

/**
 * The span that the picture is of. What led to an incident may be days old: it takes at most half of the picture, and what is older
 * stands at its edge.
 */
export function computePlotRange({ range, madeAt, incident }: ReportSubject): TimeRange {
  if (range === null) return { from: madeAt - 60_000, to: madeAt };
  if (incident === null) return range;
  const lead = Math.max(MIN_LEAD_MS, range.to - incident.opened.at);
  return { from: Math.min(range.to, Math.max(range.from, incident.opened.at - lead)), to: range.to };
}

/** A little air on both sides; after the end only as far as time had come when the picture was made. */
export function padRange({ from, to }: TimeRange, madeAt: number): TimeRange {
  const padding = Math.max(MIN_RANGE_MS, to - from) * 0.02;
  return {
    from: Math.floor(from - padding),
    to: Math.ceil(Math.max(to + padding * 0.25, Math.min(to + padding, madeAt))),
  };
}

export function buildFrame(range: TimeRange, longestName: number): Frame {
  const left = Math.round(Math.min(220, Math.max(104, longestName * 7.6 + 32)));
  const scale = (WIDTH - left - RIGHT) / (range.to - range.from);
  return {
    range,
    left,
    x: (at) => round(left + (Math.min(range.to, Math.max(range.from, at)) - range.from) * scale),
  };
}

export function round(value: number): number {
  return Math.round(value * 10) / 10;
}

/** About how wide a text is; the font of the picture is wide, so this is never much too small. */
export function estimateTextWidth(text: string, size = 12): number {
  return text.length * size * 0.62;
}

export function truncateToWidth(text: string, width: number, size = 12): string {
  const maxChars = Math.max(1, Math.floor(width / (size * 0.62)));
  return text.length <= maxChars ? text : `${text.slice(0, maxChars - 1).toWellFormed()}…`;
}

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const TICK_INTERVALS = [
  ...[1, 2, 5, 10, 15, 30].map((n) => n * SECOND),
  ...[1, 2, 5, 10, 15, 30].map((n) => n * MINUTE),
  ...[1, 2, 3, 6, 12].map((n) => n * HOUR),
  ...[1, 2, 7, 14, 28, 91, 182, 364].map((n) => n * DAY),
];

export interface Tick {
  readonly at: number;
  /** `14:30`, `14:30:05`, `23 Nov`. */
  readonly label: string;
  /** Under the label: the date, at the first tick and where a day begins. */
  readonly date: string | null;
}

export function computeTicks({ from, to }: TimeRange, maxTicks: number): readonly Tick[] {
  const step =
    TICK_INTERVALS.find((each) => (to - from) / each <= maxTicks) ?? Math.ceil((to - from) / maxTicks / DAY) * DAY;
  const ticks: Tick[] = [];
  let day: string | null = null;
  for (let at = Math.ceil(from / step) * step; at <= to; at += step) {
    const date = formatTickDate(at);
    const label = step >= DAY ? date : formatTickTime(at, step);
    ticks.push({ at, label, date: step < DAY && date !== day ? date : null });
    day = date;
  }
  return ticks;
}

function formatTickTime(at: number, step: number): string {
  return new Date(at).toISOString().slice(11, step < MINUTE ? 19 : 16);
}

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

function formatTickDate(at: number): string {
  const time = new Date(at);
  return `${time.getUTCDate()} ${MONTHS[time.getUTCMonth()] ?? ''} ${time.getUTCFullYear()}`;
}
