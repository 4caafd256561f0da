/**
 * Moments as people write and copy them, read as ms UTC: `18:00`, `tomorrow 04:00`, `2026-12-17 20:00:00Z`, `18 Dec 2026 04:00`,
 * `18.12.2026 04:00`, with an offset where one is given. What is left out is filled in forwards or backwards from now. Whatever
 * could be two moments is refused with what it could be. Pure.
 */
import { parseDuration } from './duration.ts';
import { err, ok, type Result } from '../common/result.ts';
import type { MomentFault } from './duration-errors.ts';

const DAY_MS = 86_400_000;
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
/** Several of them stand for two zones, and half of them for summer alone. */
const ZONE_NAMES =
  'cest|cet|eest|eet|west|wet|bst|msk|est|edt|cst|cdt|mst|mdt|pst|pdt|ist|jst|kst|hkt|sgt|aest|aedt|acst|awst|nzst|nzdt';
/** Hours, minutes, seconds, sign, hours and minutes of the offset, name of a zone. */
const TIME = new RegExp(
  String.raw`(?:^|[\s,]|(?<=\d)t)([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:[.,]\d{1,9})?)?\s*` +
    String.raw`(?:(?:utc|gmt)?\s*([+-])(\d\d?)(?::?(\d\d))?(?:\s(?:utc|gmt))?|z|utc|gmt|h|uhr|(${ZONE_NAMES}))?(?=$|[\s,])`,
);

/** The largest UTC offset in use, in minutes. */
const MAX_OFFSET = 14 * 60;
/** Marks a span of time as past. */
const PAST = /^\s*(?:[-\u2212\u2013]|since\b|(?:the\s+)?(?:last|past)\b)|\bago\b/;

const NO_MOMENT: MomentFault = { of: 'no-moment' };

/** Which one is meant where the day is left out: the next or the last. */
export type Direction = 'next' | 'last';

interface Around {
  /** By the clock of the zone that is meant, ms. */
  readonly now: number;
  /** Since midnight, ms. */
  readonly ofDay: number;
  readonly direction: Direction;
}

/** The same, or a span of time from now on: `2h`, `7 days`. */
export function parseMomentOrSpan(text: string, now: number, direction: Direction): Result<number, MomentFault> {
  if (/^\s*(?:[01]?\d|2[0-3])\.[0-5]\d\s*$/.test(text)) return err({ of: 'dotted-time' });
  const span = parseDuration(text);
  if (span.ok && direction === 'next' && PAST.test(text.normalize('NFKC').toLowerCase()))
    return err({ of: 'in-the-past' });
  if (span.ok) return ok(direction === 'next' ? now + span.value : now - span.value);
  const moment = parseMoment(text, now, direction);
  if (moment.ok || moment.error.of !== 'no-moment') return moment;
  return span.error.of === 'no-span' ? err({ of: 'neither' }) : span;
}

/** Or why it is none. */
function parseMoment(text: string, now: number, direction: Direction): Result<number, MomentFault> {
  const lower = text.normalize('NFKC').toLowerCase();
  const remark = /\(([^)]*)\)\s*$/.exec(lower)?.[1]?.trim();
  const plain = lower
    .replace(/\([^)]*\)\s*$|[\s,;!?]+$|(?<=:\d\d|[a-z])\.$/, '')
    .replace(/^\s*(?:(?:until|till|til|since|from)\s)?/, '')
    .replace(/\b(?:at|on|this)\s/g, '')
    .replace(/\btonight\b/, '')
    .replace('midnight', '00:00')
    .replace('noon', '12:00')
    .trim();
  if (/\d\s*[ap]\.?m\b/.test(plain)) return err({ of: 'twelve-hours' });
  const [time, hours = 0, minutes = 0, seconds = 0, sign, offsetHours = 0, offsetMinutes = 0, zone] =
    TIME.exec(plain) ?? [];
  if (zone !== undefined) return err({ of: 'zone-name' });
  if (Number(offsetMinutes) > 59 || Number(offsetHours) * 60 + Number(offsetMinutes) > MAX_OFFSET)
    return err({ of: 'no-such-offset' });
  if (time !== undefined && remark !== undefined && !isRedundant(remark, { hasOffset: sign !== undefined }))
    return err({ of: 'remark' });
  if (/\btonight\b/.test(lower) && Number(hours) >= 7 && Number(hours) < 17) return err({ of: 'not-at-night' });
  const ofDay = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
  const offset = Number(`${sign ?? ''}1`) * (Number(offsetHours) * 60 + Number(offsetMinutes)) * 60_000;
  const date = plain.replace(time ?? '', ' ').replace(/^[\s,]+|[\s,]+$/g, '');
  const day = dayOf(date, { now: now + offset, ofDay, direction });
  if (!day.ok) return day;
  if (time === undefined && direction === 'next') return err({ of: 'no-time' });
  return ok(day.value + ofDay - offset);
}

/**
 * Whether a remark in parentheses can be ignored: `(UTC)`, the `(in 2 h)` of Lockstep's own cards, or the name of a zone behind its offset,
 * as in `GMT+0100 (Central European Standard Time)`. Anything else may change what the time means.
 */
function isRedundant(remark: string, { hasOffset }: { readonly hasOffset: boolean }): boolean {
  if (/^(?:utc|gmt|z)$/.test(remark)) return !hasOffset;
  return hasOffset ? !/\d/.test(remark) : /^in\s|\sago$/.test(remark) && parseDuration(remark).ok;
}

/** The position of the name that this word spells or abbreviates; -1 for a word that only begins like one, such as `month`. */
function indexOfName(names: readonly string[], word: string): number {
  return word.length < 3
    ? -1
    : names.findIndex((spellings) => spellings.split(' ').some((name) => name.startsWith(word)));
}

/** Midnight of the day that is meant. */
function dayOf(text: string, around: Around): Result<number, MomentFault> {
  const today = Math.floor(around.now / DAY_MS) * DAY_MS;
  const weekday = indexOfName(WEEKDAYS, text);
  if (text === 'today') return ok(today);
  if (text === 'tomorrow') return ok(today + DAY_MS);
  if (text === 'yesterday') return ok(today - DAY_MS);
  if (text === '') return ok(nearest(around, (step) => today + step * DAY_MS));
  if (weekday !== -1) {
    const sameWeek = today + (weekday - new Date(today).getUTCDay()) * DAY_MS;
    return ok(nearest(around, (step) => sameWeek + step * 7 * DAY_MS));
  }
  const [lead = '', word = ''] = /^([a-z]+)\.?,?\s+/.exec(text) ?? [];
  const named = indexOfName(WEEKDAYS, word);
  if (named === -1) return dateOf(text, around);
  const date = dateOf(text.slice(lead.length), around);
  return date.ok && new Date(date.value).getUTCDay() !== named ? err({ of: 'other-weekday' }) : date;
}

/** The first of these days that is still to come, or the last that is over. */
function nearest({ now, ofDay, direction }: Around, dayAt: (step: number) => number): number {
  const days = [-1, 0, 1].map(dayAt);
  const found =
    direction === 'next' ? days.find((day) => day + ofDay > now) : days.findLast((day) => day + ofDay <= now);
  return found ?? dayAt(0);
}

function dateOf(text: string, around: Around): Result<number, MomentFault> {
  const iso = /^(\d{4})([-/.]?)(\d\d)\2(\d\d)$/.exec(text);
  if (iso !== null) return midnight(iso[1], iso[3], iso[4]);
  const slashed = /^(\d\d?)[/-](\d\d?)[/-](\d{4})$/.exec(text);
  if (slashed !== null) return slashedDate(slashed);
  const dotted = /^(\d\d?)\.\s?(\d\d?)\.(?:\s?(\d{4}))?$/.exec(text);
  if (dotted !== null) return inYear(dotted[3], dotted[2], dotted[1], around);
  const day = String.raw`(?:(\d\d?)(?:st|nd|rd|th)?\.?)`;
  const named = new RegExp(String.raw`^(?:${day}\s)?([a-z]{3,})\.?(?:\s${day})?(?:,?\s+(\d{4}))?$`).exec(text);
  const month = indexOfName(MONTHS, named?.[2] ?? '') + 1;
  if (month === 0 || (named?.[1] === undefined) === (named?.[3] === undefined)) return err(NO_MOMENT);
  return inYear(named?.[4], month, named?.[1] ?? named?.[3], around);
}

/** One number above 12 says which is the day. */
function slashedDate([, first, second, year]: RegExpExecArray): Result<number, MomentFault> {
  if (Number(first) > 12) return midnight(year, second, first);
  if (Number(second) > 12 || first === second) return midnight(year, first, second);
  const [one, other] = [`${year}-${pad(first)}-${pad(second)}`, `${year}-${pad(second)}-${pad(first)}`];
  return err({ of: 'two-days', one, other });
}

function pad(digits: string | undefined): string {
  return (digits ?? '').padStart(2, '0');
}

type Digits = string | number | undefined;

function inYear(year: Digits, month: Digits, day: Digits, around: Around): Result<number, MomentFault> {
  if (year !== undefined) return midnight(year, month, day);
  const thisYear = new Date(around.now).getUTCFullYear();
  const found = midnight(thisYear, month, day);
  return found.ok ? ok(nearest(around, (step) => Date.UTC(thisYear + step, Number(month) - 1, Number(day)))) : found;
}

function midnight(year: Digits, month: Digits, day: Digits): Result<number, MomentFault> {
  const at = new Date(Date.UTC(Number(year), Number(month) - 1, Number(day)));
  const isThere = at.getUTCDate() === Number(day) && at.getUTCMonth() === Number(month) - 1;
  return isThere ? ok(at.getTime()) : err({ of: 'no-such-day' });
}
