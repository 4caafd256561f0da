/** Parses the period of a mute, and the end of an acceptance. A period with two plausible readings is refused. */
import { err, ok, type Result } from '../../domain/common/result.ts';
import { parseDuration } from '../../domain/time/duration.ts';
import { findTimeRange, parseEndDate, parseTimeOrDuration } from '../../domain/time/parse-time.ts';
import { splitTimeZone } from '../../domain/time/time-zone.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import type { MuteEndError } from '../../messages/answers/watch-input.ts';

/** The longest allowed mute. For a longer one, turn monitoring off. */
const MAX_MUTE_MS = 30 * DAY_MS;

/** A duration has at most this many words, as `for 1 hour 30 minutes` does. */
const MAX_DURATION_WORDS = 5;

export interface Period {
  readonly from: number;
  readonly until: number;
}

interface TypedPeriod {
  readonly start: string;
  readonly end: string;
}

/** Parses `END`, `from START to END` or `START-END`. An end without a date is the first such time after the start. */
export function parseMutePeriod(text: string, now: number): Result<Period, MuteEndError> {
  if (/^\s*(?:every|each|daily|nightly|weekly)\b/i.test(text)) return err({ of: 'recurring' });
  const [, hours, minutes = ''] = /^\s*(\d):([0-5]\d)\s*$/.exec(text) ?? [];
  if (hours !== undefined)
    return err({ of: 'unread', typed: text.trim(), error: { of: 'duration-or-time', hours: Number(hours), minutes } });
  const typed = splitPeriod(dropLabel(text));
  if (typed === null) return err({ of: 'missing' });
  const { start, end } = shareTimeZone(typed);
  const from = start.toLowerCase() === 'now' ? ok(now) : parseTime(start, now);
  if (!from.ok) return from;
  if (from.value - now > MAX_MUTE_MS) return err({ of: 'too-long' });
  const until = parseMuteUntil(end, from.value);
  if (!until.ok) return until.error.of === 'over' && from.value > now ? err({ of: 'backward' }) : until;
  if (until.value <= now) return err({ of: 'over' });
  const current = findCurrentPeriod({ start, end }, now);
  if (current !== null && current.from < from.value)
    return err({ of: 'under-way', currentEnd: current.until, from: from.value, until: until.value });
  return ok({ from: Math.max(from.value, now), until: until.value });
}

/** Such a word after a duration could change when the mute applies. */
const TIME_WORD =
  /^(?:\d|(?:today|tonight|tomorrow|now|later|ago|noon|midnight|morning|evening|night|weekends?|every|each|daily|nightly|weekly|from|until|till|til|starting|after|before|next|more|longer|half|hours?|minutes?|days?|weeks?|(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:days?)?)\b)/i;

/**
 * Splits `2h disk swap` into a duration and a reason. Returns null for any other text, and if a word of the reason
 * could belong to the period or is one of `names`.
 */
export function splitMuteReason(
  text: string,
  names: readonly string[],
): { readonly period: string; readonly reason: string } | null {
  if (parseDuration(text).ok) return null;
  const words = text.trim().split(/\s+/);
  const count =
    words.findLastIndex((_, at) => at < MAX_DURATION_WORDS && parseDuration(words.slice(0, at + 1).join(' ')).ok) + 1;
  const rest = words.slice(count);
  const isAmbiguous = rest.some((word) => TIME_WORD.test(word) || names.includes(word.toLowerCase()));
  if (count === 0 || rest.length === 0 || isAmbiguous) return null;
  return { period: words.slice(0, count).join(' '), reason: rest.join(' ') };
}

/** Returns null if the text has a start but no end. */
function splitPeriod(text: string): TypedPeriod | null {
  const [, keyword = '', rest = ''] = /^(?:(from|between)\s+)?(.*)$/is.exec(text.trim()) ?? [];
  const words = rest.split(/\s+/);
  const separator = keyword.toLowerCase() === 'between' ? /^(?:and|to)$/i : /^(?:to|until|till|til|for)$/i;
  const at = words.findIndex((word, index) => index > 0 && separator.test(word));
  if (at !== -1) {
    const [start = '', end = ''] = markOffsets([words.slice(0, at).join(' '), words.slice(at + 1).join(' ')]);
    return { start, end };
  }
  const range = findTimeRange(rest);
  // A script is as likely to give a date in this format with an offset, and `until` takes one time.
  const mayBeOneTime = range?.offset != null && /^(?:until|till|til|\d{4}-\d\d-\d\d)\s/i.test(rest);
  if (range !== null && range.end.includes(':') && !mayBeOneTime) return range;
  return keyword === '' || range !== null ? { start: 'now', end: rest } : null;
}

/** If both ends look like ranges, as in `from 02:00-05:00 to 04:00-05:00`, each can only have an offset. */
function markOffsets(ends: readonly string[]): readonly string[] {
  const ranges = ends.map(findTimeRange);
  const marked = ranges.flatMap((range) => (range?.offset == null ? [] : `${range.start} ${range.offset}`));
  return marked.length === ends.length ? marked : ends;
}

/** In `from 02:00 to 04:00 CET`, both times are in CET. */
function shareTimeZone({ start, end }: TypedPeriod): TypedPeriod {
  const [startZone, endZone] = [findZoneSuffix(start), findZoneSuffix(end)];
  const addZone = (text: string, zone: string | null): string =>
    zone !== null && /\d:\d\d$|[ap]m$|noon$|midnight$/i.test(text) ? `${text} ${zone}` : text;
  if (startZone === null) return { start: addZone(start, endZone), end };
  return { start, end: endZone === null ? addZone(end, startZone) : end };
}

function findZoneSuffix(text: string): string | null {
  const lower = text.toLowerCase();
  const last = lower.split(/\s+/).at(-1) ?? '';
  const named = splitTimeZone(last);
  if (!named.ok || named.value.zone !== null) return last;
  return /(?<=\d:\d\d\s?|[ap]m\s)(?:(?:utc|gmt)?\s*[+-]\d\d?(?::?\d\d)?|z|utc|gmt)$/.exec(lower)?.[0] ?? null;
}

/** Returns the occurrence of the period that has begun and not yet ended, as `02:00-04:00` has at 02:30. */
function findCurrentPeriod({ start, end }: TypedPeriod, now: number): Period | null {
  const isTimeOfDay = /\d:\d\d|\d\s*[ap]m\b|noon|midnight/i.test(start);
  const from = isTimeOfDay ? parseTimeOrDuration(start, now, 'last') : null;
  if (from?.ok !== true || from.value > now) return null;
  const until = parseTimeOrDuration(end, from.value, 'next');
  // An end with a date of its own belongs to no particular occurrence.
  const isCurrent = until.ok && until.value > now && until.value - from.value < DAY_MS;
  return isCurrent ? { from: from.value, until: until.value } : null;
}

/** Parses the end of a mute, which must be after `now`. A day alone could also be the whole period, so it needs `until`. */
export function parseMuteUntil(text: string, now: number): Result<number, MuteEndError> {
  const until = /^\s*(?:until|till|til)\s/i.test(text) ? parseEnd(text, now) : parseTime(text, now);
  if (!until.ok) return until;
  if (until.value <= now) return err({ of: 'over' });
  return until.value - now > MAX_MUTE_MS ? err({ of: 'too-long' }) : until;
}

/** Returns null if the acceptance has no end time. */
export function parseAcceptanceEnd(text: string | null, now: number): Result<number | null, MuteEndError> {
  if (text === null || /^\s*(?:forever|indefinitely|permanently)\s*$/i.test(text)) return ok(null);
  // No warning is accepted for a few minutes, so `3m` could be months as much as `3M`.
  const end = parseEnd(dropLabel(text).replace(/^(\s*(?:for\s+)?\d+\s*)m\s*$/, '$1M'), now);
  return !end.ok || end.value > now ? end : err({ of: 'over' });
}

function dropLabel(text: string): string {
  return text.replace(/^\s*--(until|for)[\s=]+["']?(.*?)["']?$/i, '$1 $2');
}

function parseEnd(text: string, now: number): Result<number, MuteEndError> {
  const day = parseEndDate(text, now);
  return day === null ? parseTime(text, now) : ok(day);
}

function parseTime(text: string, now: number): Result<number, MuteEndError> {
  const time = parseTimeOrDuration(text, now, 'next');
  return time.ok ? time : err({ of: 'unread', typed: text.trim(), error: time.error });
}
