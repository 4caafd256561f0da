/** Formats durations and scheduled times, and the errors from parsing them. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { TimeError } from '../domain/time/duration.ts';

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

/**
 * Formats a scheduled time (ms since the epoch) as `Tue 2026-12-29 02:00Z`. The time parser must accept this format,
 * because it is used in suggested commands.
 */
export function formatScheduledTime(at: number): string {
  const date = new Date(at);
  return `${WEEKDAYS[date.getUTCDay()] ?? ''} ${date.toISOString().slice(0, 16).replace('T', ' ')}Z`;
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
      return 'could be the start or the end of that day: use 00:00 or 23:59';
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

/** Formats a timestamp as `2026-03-02 01:15:09Z`. */
export function shortTime(at: number): string {
  return `${isoTime(at).slice(0, 19).replace('T', ' ')}Z`;
}
