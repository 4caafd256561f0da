/** Finds the time zone in a typed time (`Europe/Berlin`, `CET`), and converts local times in it to UTC. */
import { err, ok, type Result } from '../common/result.ts';
import type { TimeError } from './duration.ts';
import { DAY_MS, HOUR_MS, SECOND_MS } from './units.ts';

export interface TimeZone {
  readonly name: string;
  /** The UTC offset in ms that an abbreviation such as `CET` stands for. Null if it depends on the date. */
  readonly offsetMs: number | null;
}

/** Abbreviations, each with a zone that uses it and its UTC offset in hours. */
const ABBREVIATIONS: ReadonlyMap<string, readonly [zone: string, hours: number | null]> = new Map([
  ['wet', ['Europe/Lisbon', 0]],
  ['west', ['Europe/Lisbon', 1]],
  ['bst', ['Europe/London', 1]],
  ['cet', ['Europe/Berlin', 1]],
  ['cest', ['Europe/Berlin', 2]],
  ['eet', ['Europe/Helsinki', 2]],
  ['eest', ['Europe/Helsinki', 3]],
  ['msk', ['Europe/Moscow', 3]],
  ['et', ['America/New_York', null]],
  ['est', ['America/New_York', -5]],
  ['edt', ['America/New_York', -4]],
  ['ct', ['America/Chicago', null]],
  ['cdt', ['America/Chicago', -5]],
  ['mst', ['America/Denver', -7]],
  ['mdt', ['America/Denver', -6]],
  ['pt', ['America/Los_Angeles', null]],
  ['pst', ['America/Los_Angeles', -8]],
  ['pdt', ['America/Los_Angeles', -7]],
  ['hkt', ['Asia/Hong_Kong', 8]],
  ['sgt', ['Asia/Singapore', 8]],
  ['jst', ['Asia/Tokyo', 9]],
  ['kst', ['Asia/Seoul', 9]],
  ['awst', ['Australia/Perth', 8]],
  ['aest', ['Australia/Sydney', 10]],
  ['aedt', ['Australia/Sydney', 11]],
  ['nzst', ['Pacific/Auckland', 12]],
  ['nzdt', ['Pacific/Auckland', 13]],
]);

/** Abbreviations that stand for several zones. */
const AMBIGUOUS: ReadonlySet<string> = new Set(['ist', 'cst', 'acst', 'ast']);

/** Removes the time zone from lowercase text. The zone is null if the text names none. */
export function splitTimeZone(
  text: string,
): Result<{ readonly rest: string; readonly zone: TimeZone | null }, TimeError> {
  const words = text.split(/\s+/);
  const at = words.findIndex((word) => ABBREVIATIONS.has(word) || AMBIGUOUS.has(word) || /^[a-z]+\/[a-z]/.test(word));
  const word = words[at];
  if (word === undefined) return ok({ rest: text, zone: null });
  const [name, hours] = ABBREVIATIONS.get(word) ?? [word, null];
  if (AMBIGUOUS.has(word) || !isTimeZone(name)) return err({ of: 'zone-name' });
  return ok({
    rest: words.toSpliced(at, 1).join(' '),
    zone: { name, offsetMs: hours === null ? null : hours * HOUR_MS },
  });
}

function isTimeZone(timeZone: string): boolean {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}

/** Returns the zone's UTC offset in ms at the given time. */
export function getUtcOffset({ name }: Pick<TimeZone, 'name'>, at: number): number {
  const parts = new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' }).formatToParts(at);
  const offset = parts.find(({ type }) => type === 'timeZoneName')?.value ?? '';
  const [, sign = '+', hours = 0, minutes = 0] = /([+-])(\d\d):(\d\d)/.exec(offset) ?? [];
  return Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60 * SECOND_MS;
}

/**
 * Converts a local time, given as if it were UTC, to epoch ms. It is refused if a clock change skips or repeats it, or if
 * the abbreviation is not in use on that day, because `CET` in July may mean `CEST`.
 */
export function toUtc(local: number, zone: TimeZone): Result<number, TimeError> {
  const offsets = [...new Set([local - DAY_MS, local + DAY_MS].map((at) => getUtcOffset(zone, at)))].filter(
    (offset) => getUtcOffset(zone, local - offset) === offset,
  );
  const [offset, other] = offsets.filter((each) => zone.offsetMs === null || each === zone.offsetMs);
  if (offset !== undefined && other === undefined) return ok(local - offset);
  return err(offsets.length === 1 ? { of: 'other-season', zone: zone.name } : { of: 'clock-change' });
}
