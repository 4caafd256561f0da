/** Spans of time, and why a text is none. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { TimeError } from '../domain/time/duration.ts';

/** `850 ms`, `12 s`, `3 min 20 s`, `2 h 5 min`, `3 d 4 h`: the two largest units that matter. */
export function formatDuration(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  const seconds = Math.round(ms / 1000);
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return joinUnits(Math.floor(seconds / 60), 'min', seconds % 60, 's');
  if (seconds < 86_400) return joinUnits(Math.floor(seconds / 3600), 'h', Math.floor((seconds % 3600) / 60), 'min');
  return joinUnits(Math.floor(seconds / 86_400), 'd', Math.floor((seconds % 86_400) / 3600), 'h');
}

function joinUnits(large: number, unit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large} ${unit}` : `${large} ${unit} ${small} ${smallUnit}`;
}

const WEEKDAYS = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

/** A moment that was agreed on, ms UTC: `Tue 2026-12-29 02:00Z`. It is read again as it stands. */
export function formatScheduledTime(at: number): string {
  const date = new Date(at);
  return `${WEEKDAYS[date.getUTCDay()] ?? ''} ${date.toISOString().slice(0, 16).replace('T', ' ')}Z`;
}

/** The end of a sentence that begins with the text. */
export function formatTimeError(error: TimeError): string {
  switch (error.of) {
    case 'no-span':
      return 'is no span of time';
    case 'empty':
      return 'is empty';
    case 'no-fixed-length':
      return 'has no fixed length: write days or weeks';
    case 'time-of-day':
      return `could be a time of day: write a span as ${error.hours}h${error.minutes}m`;
    case 'no-unit':
      return `has no unit: ${['s', 'm', 'h'].map((unit) => `${error.count}${unit}`).join(', ')} or ${error.count}d`;
    case 'thousands':
      return `could be ${error.whole}.${error.decimals} or ${error.whole}${error.decimals}`;
    case 'no-moment':
      return 'is no moment';
    case 'neither':
      return 'is neither a span of time nor a moment';
    case 'dotted-time':
      return 'could be a time of day: write it as in 18:00';
    case 'twelve-hours':
      return 'has a clock of 12 hours: write it with 24, in UTC, as in 18:00';
    case 'zone-name':
      return 'has a time zone by name: write its offset, as in 18:00+01:00, or UTC';
    case 'no-time':
      return 'has no time of day: write one behind it, as in 04:00';
    case 'no-such-day':
      return 'is no day of the calendar';
    case 'in-the-past':
      return 'is in the past: for a time from now, write 2h';
    case 'no-such-offset':
      return 'has an invalid UTC offset: write it as in 18:00+01:00';
    case 'remark':
      return 'has text in parentheses that is not understood: write the time in UTC or with its offset, as in 18:00+01:00';
    case 'not-at-night':
      return 'says tonight, but names a time during the day: use the 24-hour clock, as in 22:00';
    case 'other-weekday':
      return 'names a weekday that does not match its date: leave one of them out';
    case 'two-days':
      return `could be ${error.one} or ${error.other}: write one of them`;
    default:
      return assertNever(error);
  }
}
