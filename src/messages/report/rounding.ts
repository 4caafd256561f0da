/** Rounds the durations and times of a report. Its folded part has the exact ones. */
import { DAY_MS, HOUR_MS, MINUTE_MS, type DurationRange } from '../../domain/time/units.ts';
import { formatDuration, isoTime } from '../../text/time.ts';

/** One figure stands for a range that reaches no further than this to either side of its middle. */
const MAX_ERROR_MS = MINUTE_MS;

/** In a shorter time, being a minute off would make a figure wrong. */
const SHORT_MS = 10 * MINUTE_MS;

/** A probe takes some seconds, which are added to the interval between two of them. */
const PROBE_MS = 10_000;

/** Whether a time that was seen up to `delayMs` late is accurate to about a minute. */
export function isWithinAMinute(delayMs: number): boolean {
  return delayMs <= MAX_ERROR_MS + 2 * PROBE_MS;
}

/** Whether two measurements are too close for a summary to tell them apart. */
export function isSameLength(one: DurationRange, other: DurationRange): boolean {
  const isClose = (a: number, b: number): boolean => a === b || Math.abs(a - b) < MINUTE_MS / 2;
  if (isClose(one.least, other.least) && isClose(one.most, other.most)) return true;
  return formatRoundedRange(one) === formatRoundedRange(other);
}

/** Whether the probes saw both ends to about a minute. */
export function isNarrow({ least, most }: DurationRange): boolean {
  const error = (most - least) / 2;
  return most < MINUTE_MS || (error <= MAX_ERROR_MS + PROBE_MS && error <= least);
}

/** Rounds to whole minutes, or to whole hours from a day on. */
function formatWhole(ms: number, round: (value: number) => number): string {
  const unit = ms < DAY_MS ? MINUTE_MS : HOUR_MS;
  return formatDuration(round(ms / unit) * unit);
}

/**
 * Returns `about 4 min`, `about 3 to 4 min`, `less than a minute`, `at least 4 min`, `at most 4 min` or
 * `between 4 min and 9 min`. The last three are rounded outward. Returns null if the range says nothing: it has no upper bound, and its lower one is under a minute.
 */
export function formatRoundedRange(range: DurationRange): string | null {
  const { least, most } = range;
  if (most === Infinity) return least < MINUTE_MS ? null : `at least ${formatWhole(least, Math.floor)}`;
  if (most < MINUTE_MS) return 'less than a minute';
  if (isNarrow(range)) return formatNarrowRange(range);
  if (least < MINUTE_MS) return `at most ${formatWhole(most, Math.ceil)}`;
  return `between ${formatWhole(least, Math.floor)} and ${formatWhole(most, Math.ceil)}`;
}

function formatNarrowRange({ least, most }: DurationRange): string {
  const [from, to] = [Math.max(1, Math.round(least / MINUTE_MS)), Math.round(most / MINUTE_MS)];
  const isOneFigure = from === to || most >= SHORT_MS;
  return isOneFigure ? `about ${formatWhole((least + most) / 2, Math.round)}` : `about ${from} to ${to} min`;
}

export function formatRoundedDuration(ms: number): string {
  return ms < MINUTE_MS ? 'less than a minute' : `about ${formatWhole(ms, Math.round)}`;
}

/** Formats a date as `23 Nov 2026`. */
export function formatDate(at: number): string {
  return new Date(at).toUTCString().slice(5, 16).replace(/^0/, '');
}

/** Formats a time in UTC as `04:07`, or as `24 Nov 04:07` if it is not on the day of `start`. */
export function formatMinute(at: number, start: number): string {
  const time = isoTime(at).slice(11, 16);
  return formatDate(at) === formatDate(start) ? time : `${formatDate(at).slice(0, -5)} ${time}`;
}

/** Returns `04:07 to 04:47`, `04:07` or, without an end, `since 04:07`. */
export function formatMinuteRange(from: number, to: number | null, start: number): string {
  const first = formatMinute(from, start);
  return to === null ? `since ${first}` : [...new Set([first, formatMinute(to, start)])].join(' to ');
}
