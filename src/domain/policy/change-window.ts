/**
 * Evaluates maintenance windows (`days`, `from`, `to` and the time zone) for a timestamp that the caller provides.
 * `days` are the days on which the window opens, so `fri 22:00–02:00` is still open on Saturday at 01:00.
 */
import type { ChangeWindow } from '../observation/cluster-config.ts';
import type { Weekday } from '../time/calendar.ts';
import { getUtcOffset } from '../time/time-zone.ts';
import { DAY_MS, MINUTE_MS } from '../time/units.ts';

const WEEK: readonly Weekday[] = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const MINUTES_PER_DAY = 24 * 60;

interface LocalTime {
  /** The index in `WEEK`. */
  readonly day: number;
  readonly minute: number;
}

/**
 * The start time is inclusive and the end time is exclusive. Equal times mean 24 hours. Throws for an unknown time
 * zone.
 */
export function isWithinWindow(window: ChangeWindow, atMs: number): boolean {
  const { day, minute } = toLocalTime(window.timezone, atMs);
  const from = parseTimeOfDay(window.from);
  const length = (parseTimeOfDay(window.to) - from + MINUTES_PER_DAY) % MINUTES_PER_DAY || MINUTES_PER_DAY;
  const opensOn = (index: number): boolean => window.days.some((name) => name === WEEK.at(index));
  const today = opensOn(day) && minute >= from && minute < from + length;
  const sinceYesterday = opensOn(day - 1) && minute + MINUTES_PER_DAY < from + length;
  return today || sinceYesterday;
}

/** Returns the next time the window opens (ms UTC), or null if it is open now. */
export function findNextOpening(window: ChangeWindow, now: number): number | null {
  if (isWithinWindow(window, now)) return null;
  const from = parseTimeOfDay(window.from) % MINUTES_PER_DAY;
  const sinceMidnight = toLocalTime(window.timezone, now).minute;
  const thisMinute = now - (now % MINUTE_MS);
  // Search two weeks, because a weekly window can fall entirely within the hour that daylight saving time skips.
  for (let day = 0; day <= 14; day += 1) {
    const guess = thisMinute + (day * MINUTES_PER_DAY + from - sinceMidnight) * MINUTE_MS;
    // Adjust for a daylight saving change between now and the opening. If the opening hour is skipped, the window opens
    // in the following hour.
    const offsetMinutes = from - toLocalTime(window.timezone, guess).minute;
    const opening = [guess + offsetMinutes * MINUTE_MS, guess].find((at) => at > now && isWithinWindow(window, at));
    if (opening !== undefined) return opening;
  }
  throw new Error(`change window never opens: ${JSON.stringify(window)}`);
}

/** Returns when the window that is open at this time closes (ms UTC). Null if it is closed, or never closes. */
export function findWindowEnd(window: ChangeWindow, at: number): number | null {
  if (!isWithinWindow(window, at)) return null;
  let end = at - (at % MINUTE_MS);
  while (isWithinWindow(window, end)) {
    if (end - at > WEEK.length * DAY_MS) return null;
    const { minute } = toLocalTime(window.timezone, end);
    const untilEnd = (parseTimeOfDay(window.to) - minute + MINUTES_PER_DAY) % MINUTES_PER_DAY || MINUTES_PER_DAY;
    // Daylight saving time can close the window early, but begins only on a quarter of an hour.
    end += Math.min(untilEnd, 15 - (minute % 15)) * MINUTE_MS;
  }
  return end;
}

function toLocalTime(timezone: string, atMs: number): LocalTime {
  const local = new Date(atMs + getUtcOffset({ name: timezone }, atMs));
  return { day: local.getUTCDay(), minute: local.getUTCHours() * 60 + local.getUTCMinutes() };
}

function parseTimeOfDay(text: string): number {
  const [hours, minutes] = text.split(':');
  return Number(hours) * 60 + Number(minutes);
}
