/** Formats durations and times, and the errors from parsing them. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { TimeError } from '../domain/time/duration.ts';
import { toIsoDate } from '../domain/time/parse-time.ts';
import { getUtcOffset } from '../domain/time/time-zone.ts';

/** Formats a duration in at most two units: `850 ms`, `12 s`, `3 min 20 s`, `2 h 5 min`, `3 d 4 h`. */
export function formatDuration(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  const seconds = Math.round(ms / 1000);
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return joinUnits(Math.floor(seconds / 60), 'min', seconds % 60, 's');
  if (seconds < 86_400) return joinUnits(Math.floor(seconds / 3600), 'h', Math.floor((seconds % 3600) / 60), 'min');
  return joinUnits(Math.floor(seconds / 86_400), 'd', Math.floor((seconds % 86_400) / 3600), 'h');
}

/** Formats a number of seconds. Use it for any measured time, which can be hours or days. */
export function formatSeconds(seconds: number): string {
  return Math.abs(seconds) < 60 ? `${seconds} s` : formatDuration(Math.abs(seconds) * 1000);
}

function joinUnits(large: number, unit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large} ${unit}` : `${large} ${unit} ${small} ${smallUnit}`;
}

const WEEKDAYS = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/**
 * Formats a time for a card: `04:22 UTC` on the same day as `now`, and otherwise `Thu 26 Nov 00:00 UTC`. Without `now`
 * it always has the date, as a command or a stored text needs. The time parser must accept every form.
 */
export function clockTime(at: number, now: number | null = null): string {
  const time = `${formatTimeOfDay(at)} UTC`;
  return now !== null && toIsoDate(at) === toIsoDate(now) ? time : `${formatDay(at, now ?? at)} ${time}`;
}

/** Formats a day as `Thu 26 Nov`, with the year if it differs from that of `now`. */
export function formatDay(at: number, now: number): string {
  const date = new Date(at);
  const year = date.getUTCFullYear() === new Date(now).getUTCFullYear() ? '' : ` ${date.getUTCFullYear()}`;
  return `${formatWeekday(at)} ${date.getUTCDate()} ${MONTHS[date.getUTCMonth()] ?? ''}${year}`;
}

/** Like `clockTime`, with the time in a maintenance window's own zone: `Thu 26 Nov 00:00 UTC (01:00 Europe/Berlin)`. */
export function formatWindowTime(at: number, now: number, timezone: string): string {
  const local = at + getUtcOffset({ name: timezone }, at);
  if (local === at) return clockTime(at, now);
  const day = toIsoDate(local) === toIsoDate(at) ? '' : `${formatWeekday(local)} `;
  return `${clockTime(at, now)} (${day}${formatTimeOfDay(local)} ${timezone})`;
}

function formatWeekday(at: number): string {
  return WEEKDAYS[new Date(at).getUTCDay()] ?? '';
}

function formatTimeOfDay(at: number): string {
  return isoTime(at).slice(11, 16);
}

/** Explains why a duration or time is invalid. The result completes a sentence that starts with the user's input. */
export function formatTimeError(error: TimeError): string {
  switch (error.of) {
    case 'no-span':
      return 'is not a valid duration';
    case 'empty':
      return 'is empty';
    case 'no-fixed-length':
      return 'has no fixed length: use days or weeks';
    case 'time-of-day':
      return `could be a time of day: for a duration, use ${error.hours}h${error.minutes}m`;
    case 'no-unit':
      return `has no unit: use ${['s', 'm', 'h'].map((unit) => `${error.count}${unit}`).join(', ')} or ${error.count}d`;
    case 'thousands':
      return `is ambiguous: use ${error.whole}.${error.decimals} or ${error.whole}${error.decimals}`;
    case 'no-moment':
      return 'is not a valid time';
    case 'neither':
      return 'is not a valid duration or time';
    case 'dotted-time':
      return 'could be a time of day: use a colon, as in 18:00';
    case 'clock-change':
      return 'is skipped or repeated by a daylight saving change: use UTC or an offset, as in 02:30+01:00';
    case 'other-season':
      return `names a time zone that is not in effect on that day: use ${error.zone} or an offset`;
    case 'zone-name':
      return 'has an unknown or ambiguous time zone: use a name such as Europe/Berlin, or an offset as in 18:00+01:00';
    case 'no-time':
      return 'has no time of day: add one, as in 22:00';
    case 'no-such-day':
      return 'is not a valid date';
    case 'in-the-past':
      return 'is in the past: for a time from now, use a duration such as 2h';
    case 'no-such-offset':
      return 'has an invalid UTC offset: use the format 18:00+01:00';
    case 'remark':
      return 'has unrecognized text in parentheses: use UTC or an offset, as in 18:00+01:00';
    case 'not-at-night':
      return 'says tonight, but names a time during the day: use 24-hour time, as in 22:00';
    case 'other-weekday':
      return 'names a weekday that does not match its date: leave one of them out';
    case 'range':
      return error.offset === null
        ? `is a time range, but one time is needed, such as ${error.start}`
        : `could be a time range, or one time with a UTC offset: use ${error.start}, or ${error.start} ${error.offset}`;
    case 'duration-or-time':
      return `could be a duration or a time of day: use ${error.hours}h${error.minutes}m or ${String(error.hours).padStart(2, '0')}:${error.minutes}`;
    case 'which-midnight':
      return 'could be the start or the end of that day: use 00:00 or 24:00';
    case 'minutes-or-months':
      return `could be minutes or months: use ${error.count}min or ${error.count * 30}d`;
    case 'two-days':
      return `is ambiguous: use ${error.one} or ${error.other}`;
    default:
      return assertNever(error);
  }
}

/** Formats a downtime to the nearest second, with a minimum of 1 s. */
export function formatDowntime(ms: number): string {
  return formatElapsed(Math.max(1, Math.round(ms / 1000)) * 1000);
}

/** Formats the elapsed time of something in progress. Shows at least 1 s, never milliseconds. */
export function formatElapsed(ms: number): string {
  return formatDuration(Math.max(1000, ms));
}

/** Formats a duration in whole minutes, with a minimum of 1 min. */
export function formatMinutes(ms: number): string {
  return formatDuration(Math.max(1, Math.round(ms / 60_000)) * 60_000);
}

/** Formats a timestamp as ISO 8601 in UTC, with milliseconds. */
export function isoTime(at: number): string {
  return new Date(at).toISOString();
}

/** Formats a timestamp for a report or a log as `2026-03-02 01:15:09Z`. Cards use `clockTime`. */
export function shortTime(at: number): string {
  return `${isoTime(at).slice(0, 19).replace('T', ' ')}Z`;
}
