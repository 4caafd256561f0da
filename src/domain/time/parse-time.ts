/**
 * Parses times that users type or paste into epoch ms: `18:00`, `tomorrow 04:00`, `2026-12-17 20:00:00Z`, `18 Dec 2026
 * 04:00`, `18.12.2026 04:00`. Times are UTC unless a zone or an offset is given. Omitted date parts resolve to the next or the
 * last occurrence. Ambiguous input is rejected with its possible meanings.
 */
import { err, ok, type Result } from '../common/result.ts';
import { parseDuration, type TimeError } from './duration.ts';
import { getUtcOffset, splitTimeZone, toUtc } from './time-zone.ts';
import { DAY_MS } from './units.ts';

const MONTHS = [
  'january',
  'february',
  'march',
  'april',
  'may',
  'june juni',
  'july juli',
  'august',
  'september',
  'october',
  'november',
  'december',
];
const WEEKDAYS = ['sunday', 'monday montag', 'tuesday', 'wednesday weds', 'thursday', 'friday', 'saturday'];
/** Captures hours, minutes, seconds, and the sign, hours and minutes of the UTC offset. `24:00` ends its day. */
const TIME = new RegExp(
  String.raw`(?:^|[\s,]|(?<=\d)t)([01]?\d|2[0-3]|24(?=:00(?!:(?!00)))):([0-5]\d)(?::([0-5]\d)(?:[.,]\d{1,9})?)?\s*` +
    String.raw`(?:(?:utc|gmt)?\s*([+-])(\d\d?)(?::?(\d\d))?(?:\s(?:utc|gmt))?|z|utc|gmt|h|uhr)?(?=$|[\s,])`,
);

/** The largest UTC offset in use, in minutes. */
const MAX_OFFSET_MINUTES = 14 * 60;
/** Matches wording that places a duration in the past, such as `ago`. */
const PAST = /^\s*(?:[-\u2212\u2013]|since\b|(?:the\s+)?(?:last|past)\b)|\bago\b/;

const INVALID_TIME: TimeError = { of: 'no-moment' };

/** Whether an incomplete date means its next or its last occurrence. */
export type TimeDirection = 'next' | 'last';

interface DateContext {
  /** The current time in ms, shifted by the UTC offset of the input. */
  readonly now: number;
  /** The parsed time of day, in ms since midnight. */
  readonly timeOfDayMs: number;
  readonly direction: TimeDirection;
}

/** Parses an absolute time, or a duration relative to `now` such as `2h` or `7 days`. */
export function parseTimeOrDuration(text: string, now: number, direction: TimeDirection): Result<number, TimeError> {
  if (/^\s*(?:[01]?\d|2[0-3])\.[0-5]\d\s*$/.test(text)) return err({ of: 'dotted-time' });
  const doubt = direction === 'next' ? findSecondReading(text) : null;
  if (doubt !== null) return err(doubt);
  const duration = parseDuration(text);
  if (duration.ok && direction === 'next' && PAST.test(text.normalize('NFKC').toLowerCase()))
    return err({ of: 'in-the-past' });
  if (duration.ok) return ok(direction === 'next' ? now + duration.value : now - duration.value);
  const timestamp = parseAbsoluteTime(text, now, direction);
  if (timestamp.ok || timestamp.error.of !== 'no-moment') return timestamp;
  return duration.error.of === 'no-span' ? err({ of: 'neither' }) : duration;
}

/**
 * Parses a day without a time as its first moment in UTC. Returns null for any other text, and for today's weekday, which
 * could also mean next week's.
 */
export function parseEndDate(text: string, now: number): number | null {
  const parsed = parseAbsoluteTime(text, now, 'next');
  if (parsed.ok || parsed.error.of !== 'no-time') return null;
  const [first, last] = ['00:00', '23:59'].map((time) => parseAbsoluteTime(`${text} ${time}`, now, 'next'));
  return first?.ok === true && last?.ok === true && first.value < last.value ? first.value : null;
}

const CLOCK = String.raw`(?:\d\d?(?::\d\d)?\s*[ap]m|\d\d?:\d\d|noon|midnight)`;
/** A time with seconds or after the `T` of ISO 8601 never starts a range. */
const RANGE = new RegExp(String.raw`^((?:.*[\s,])?${CLOCK})(\s*[-\u2013\u2014]\s*)(${CLOCK}|\d\d?)(z|\s.*)?$`, 'i');

/** The digits of a negative UTC offset that is in use. */
const OFFSET = /^(?:0?\d|1[0-2])(?::[03]0)?$/;

export interface TimeRange {
  readonly start: string;
  readonly end: string;
  /** What the end would be as a UTC offset, such as `UTC-04:00`. Null if it cannot be one. */
  readonly offset: string | null;
}

/** Finds the two ends in text such as `sat 02:00-04:00`. */
export function findTimeRange(text: string): TimeRange | null {
  const [, start, dash = '', end = '', suffix = ''] = RANGE.exec(text.normalize('NFKC').trim()) ?? [];
  if (start === undefined) return null;
  // A hyphen with a space only before it is a sign, as in `02:00 -04:00`. The zone's name may follow in parentheses.
  if (/^\s+-$/.test(dash) && OFFSET.test(end) && /^(?:\s+\([^)]*\))?$/.test(suffix)) return null;
  const isOffset = dash.endsWith('-') && OFFSET.test(end + suffix);
  return {
    start,
    end: toTwentyFourHourClock(end) + suffix,
    offset: isOffset ? `UTC-${end}` : null,
  };
}

/** A count of months is plausible only up to this. */
const MAX_MONTHS = 12;

/** Finds text that has a second plausible reading besides the one that the parsers would take. */
function findSecondReading(text: string): TimeError | null {
  const range = findTimeRange(text);
  if (range !== null) return { of: 'range', start: range.start, offset: range.offset };
  const [, padded, plain, minutes] =
    /^\s*(?:(?:at|until)\s+)?(?:(0\d)h|(1\d|2[0-3])h(?=\d))([0-5]\d)?\s*$/i.exec(text) ?? [];
  const hours = padded ?? plain;
  if (hours !== undefined) return { of: 'duration-or-time', hours: Number(hours), minutes: minutes ?? '00' };
  const count = Number(/^\s*(?:[a-z]+\s+)?(\d+)\s*M\s*$/.exec(text)?.[1]);
  return count <= MAX_MONTHS ? { of: 'minutes-or-months', count } : null;
}

/** Parses an absolute time into epoch ms. */
function parseAbsoluteTime(text: string, now: number, direction: TimeDirection): Result<number, TimeError> {
  const lower = text.normalize('NFKC').toLowerCase();
  const [, utc, local] = WITH_LOCAL_TIME.exec(lower) ?? [];
  if (utc !== undefined && local !== undefined) return parseWithLocalTime(utc, local, { now, direction });
  const remark = /\(([^)]*)\)\s*$/.exec(lower)?.[1]?.trim();
  const cleaned = lower
    .replace(/\([^)]*\)\s*$|[\s,;!?]+$|(?<=:\d\d|[a-z])\.$/, '')
    .replace(/^\s*(?:(?:until|till|til|since|from)\s)?/, '')
    .replace(/\b(?:at|on|this)\s/g, '')
    .replace(/\btonight\b/, '')
    .replace('midnight', '00:00')
    .replace(/\bnoon\b/, '12:00')
    .replace(TWELVE_HOUR_TIME, toTwentyFourHours)
    .trim();
  const zoned = splitTimeZone(cleaned);
  if (!zoned.ok) return zoned;
  const { rest: normalized, zone } = zoned.value;
  const [time, hours = 0, minutes = 0, seconds = 0, sign, offsetHours = 0, offsetMinutes = 0] =
    TIME.exec(normalized) ?? [];
  if (zone !== null && (sign !== undefined || /utc|gmt|\dz/.test(normalized))) return err({ of: 'zone-name' });
  if (Number(offsetMinutes) > 59 || Number(offsetHours) * 60 + Number(offsetMinutes) > MAX_OFFSET_MINUTES)
    return err({ of: 'no-such-offset' });
  if (
    time !== undefined &&
    remark !== undefined &&
    !isRedundant(remark, { hasOffset: sign !== undefined || zone !== null })
  )
    return err({ of: 'remark' });
  if (/\btonight\b/.test(lower) && Number(hours) >= 7 && Number(hours) < 17) return err({ of: 'not-at-night' });
  const timeOfDayMs = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
  const typedOffset = Number(`${sign ?? ''}1`) * (Number(offsetHours) * 60 + Number(offsetMinutes)) * 60_000;
  const offset = zone === null ? typedOffset : getUtcOffset(zone, now);
  const date = normalized.replace(time ?? '', ' ').replace(/^[\s,]+|[\s,]+$/g, '');
  const day = parseDay(date, { now: now + offset, timeOfDayMs, direction });
  if (!day.ok) return day;
  if (direction === 'next' && date !== '' && lower.includes('midnight')) return err({ of: 'which-midnight' });
  if (time === undefined && direction === 'next') return err({ of: 'no-time' });
  return zone === null ? ok(day.value + timeOfDayMs - offset) : toUtc(day.value + timeOfDayMs, zone);
}

/** How a card shows a maintenance window: `Thu 26 Nov 00:00 UTC (01:00 Europe/Berlin)`. */
const WITH_LOCAL_TIME = /^([^()]*\sutc)\s*\(((?:[a-z]{3}\s)?\d\d:\d\d\s[^\s()]+)\)[\s.,]*$/;

/** Both times must be the same moment, because a user may have edited only one of them. */
function parseWithLocalTime(
  utc: string,
  local: string,
  { now, direction }: Pick<DateContext, 'now' | 'direction'>,
): Result<number, TimeError> {
  const time = parseAbsoluteTime(utc, now, direction);
  if (!time.ok) return time;
  const zoned = splitTimeZone(local);
  if (!zoned.ok || zoned.value.zone === null) return err({ of: 'zone-name' });
  const expected = time.value + getUtcOffset(zoned.value.zone, time.value);
  const typed = parseAbsoluteTime(zoned.value.rest, expected, 'last');
  return typed.ok && typed.value === expected ? time : err({ of: 'remark' });
}

const TWELVE_HOUR_TIME = /(?<![\d:.])(1[0-2]|0?[1-9])(:[0-5]\d(?::[0-5]\d)?)?\s*([ap])\.?m\b\.?/i;

/** Rewrites a time such as `2:30 pm` in the text as `14:30`. */
export function toTwentyFourHourClock(text: string): string {
  return text.replace(TWELVE_HOUR_TIME, toTwentyFourHours);
}

function toTwentyFourHours(_: string, hours: string, minutes: string | undefined, half: string): string {
  return `${(Number(hours) % 12) + (half.toLowerCase() === 'p' ? 12 : 0)}${minutes ?? ':00'}`;
}

/**
 * Returns whether a trailing remark in parentheses can be ignored: `(UTC)`, the `(in 2 h)` on Lockstep's own cards, or
 * a time zone name after an offset, as in `GMT+0100 (Central European Standard Time)`. Any other remark could change
 * the meaning of the time.
 */
function isRedundant(remark: string, { hasOffset }: { readonly hasOffset: boolean }): boolean {
  if (/^(?:utc|gmt|z)$/.test(remark)) return !hasOffset;
  return hasOffset ? !/\d/.test(remark) : /^in\s|\sago$/.test(remark) && parseDuration(remark).ok;
}

/**
 * Returns the index of the name that `word` spells or abbreviates. Returns -1 for a word that only starts like a name,
 * such as `month`.
 */
function indexOfName(names: readonly string[], word: string): number {
  return word.length < 3
    ? -1
    : names.findIndex((spellings) => spellings.split(' ').some((name) => name.startsWith(word)));
}

/** Parses the date part of the input and returns midnight of that day. */
function parseDay(text: string, context: DateContext): Result<number, TimeError> {
  const today = Math.floor(context.now / DAY_MS) * DAY_MS;
  const weekday = indexOfName(WEEKDAYS, text);
  if (text === 'today') return ok(today);
  if (text === 'tomorrow') return ok(today + DAY_MS);
  if (text === 'yesterday') return ok(today - DAY_MS);
  if (text === '') return ok(pickNearestDay(context, (step) => today + step * DAY_MS));
  if (weekday !== -1) {
    const sameWeek = today + (weekday - new Date(today).getUTCDay()) * DAY_MS;
    return ok(pickNearestDay(context, (step) => sameWeek + step * 7 * DAY_MS));
  }
  const [prefix = '', word = ''] = /^([a-z]+)\.?,?\s+/.exec(text) ?? [];
  const relative = indexOfName(WEEKDAYS, text.slice(prefix.length));
  if (relative !== -1 && (word === 'next' || word === 'last')) {
    // `next tuesday` is the first Tuesday after today, and `last tuesday` the last one before today.
    const step = word === 'next' ? 1 : -1;
    const days = (step * (relative - new Date(today).getUTCDay()) + 7) % 7 || 7;
    return ok(today + step * days * DAY_MS);
  }
  const named = indexOfName(WEEKDAYS, word);
  if (named === -1) return parseDate(text, context);
  return parseDateOnWeekday(text.slice(prefix.length), named, context);
}

const HALF_YEAR_MS = 183 * DAY_MS;

/** The weekday can show that a date without a year lies in the other direction, such as a start that has just passed. */
function parseDateOnWeekday(text: string, weekday: number, context: DateContext): Result<number, TimeError> {
  const isOnWeekday = (day: number): boolean => new Date(day).getUTCDay() === weekday;
  const date = parseDate(text, context);
  if (!date.ok || isOnWeekday(date.value)) return date;
  const other = parseDate(text, { ...context, direction: context.direction === 'next' ? 'last' : 'next' });
  const fits = other.ok && isOnWeekday(other.value) && Math.abs(other.value - context.now) < HALF_YEAR_MS;
  return fits ? other : err({ of: 'other-weekday' });
}

/**
 * Among the candidate days, returns the first on which the parsed time of day is still in the future, or the last on
 * which it has passed, depending on `direction`.
 */
function pickNearestDay({ now, timeOfDayMs, direction }: DateContext, dayAt: (step: number) => number): number {
  const days = [-1, 0, 1].map(dayAt);
  const result =
    direction === 'next'
      ? days.find((day) => day + timeOfDayMs > now)
      : days.findLast((day) => day + timeOfDayMs <= now);
  return result ?? dayAt(0);
}

function parseDate(text: string, context: DateContext): Result<number, TimeError> {
  const iso = /^(\d{4})([-/.]?)(\d\d)\2(\d\d)$/.exec(text);
  if (iso !== null) return toMidnight(iso[1], iso[3], iso[4]);
  const slashed = /^(\d\d?)(?:\/|-(?=\d+-))(\d\d?)(?:[/-](\d{4}))?$/.exec(text);
  if (slashed !== null) return parseSlashedDate(slashed, context);
  const dotted = /^(\d\d?)\.\s?(\d\d?)\.(?:\s?(\d{4}))?$/.exec(text);
  if (dotted !== null) return resolveYear(dotted[3], dotted[2], dotted[1], context);
  const day = String.raw`(?:(\d\d?)(?:st|nd|rd|th)?\.?)`;
  const named = new RegExp(String.raw`^(?:${day}\s)?([a-z]{3,})\.?(?:\s${day})?(?:,?\s+(\d{4}))?$`).exec(text);
  const month = indexOfName(MONTHS, named?.[2] ?? '') + 1;
  if (month === 0 || (named?.[1] === undefined) === (named?.[3] === undefined)) return err(INVALID_TIME);
  return resolveYear(named?.[4], month, named?.[1] ?? named?.[3], context);
}

/**
 * Parses a date such as `18/12/2026`. A number above 12 identifies the day; otherwise the date is ambiguous unless both
 * numbers are equal.
 */
function parseSlashedDate([, first, second, year]: RegExpExecArray, context: DateContext): Result<number, TimeError> {
  if (Number(first) > 12) return resolveYear(year, second, first, context);
  if (Number(second) > 12 || first === second) return resolveYear(year, first, second, context);
  const [one, other] = [resolveYear(year, first, second, context), resolveYear(year, second, first, context)];
  if (!one.ok || !other.ok) return err({ of: 'no-such-day' });
  return err({ of: 'two-days', one: toIsoDate(one.value), other: toIsoDate(other.value) });
}

export function toIsoDate(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}

type Digits = string | number | undefined;

function resolveYear(year: Digits, month: Digits, day: Digits, context: DateContext): Result<number, TimeError> {
  if (year !== undefined) return toMidnight(year, month, day);
  const thisYear = new Date(context.now).getUTCFullYear();
  const result = toMidnight(thisYear, month, day);
  return result.ok
    ? ok(pickNearestDay(context, (step) => Date.UTC(thisYear + step, Number(month) - 1, Number(day))))
    : result;
}

function toMidnight(year: Digits, month: Digits, day: Digits): Result<number, TimeError> {
  const at = new Date(Date.UTC(Number(year), Number(month) - 1, Number(day)));
  const isValidDate = at.getUTCDate() === Number(day) && at.getUTCMonth() === Number(month) - 1;
  return isValidDate ? ok(at.getTime()) : err({ of: 'no-such-day' });
}
