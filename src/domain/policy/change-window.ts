/**
 * Whether a moment lies in a change window. Owns the reading of `days`, `from`, `to` and the time zone; has no clock.
 * The days are those on which the window opens: `fri 22:00–02:00` is open on Saturday at one o'clock.
 */
import type { ChangeWindow, Weekday } from '../observation/cluster.ts';

const WEEK: readonly Weekday[] = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const MINUTES_PER_DAY = 24 * 60;
const MINUTE_MS = 60_000;

interface LocalTime {
  readonly day: Weekday;
  readonly minute: number;
}

/** The start belongs to the window, the end doesn't. Equal times are the whole day. Throws for a time zone that doesn't exist. */
export function isWithin(window: ChangeWindow, atMs: number): boolean {
  const { day, minute } = localTime(window.timezone, atMs);
  const from = minutesOf(window.from);
  const length = (minutesOf(window.to) - from + MINUTES_PER_DAY) % MINUTES_PER_DAY || MINUTES_PER_DAY;
  const today = window.days.includes(day) && minute >= from && minute < from + length;
  const sinceYesterday = window.days.includes(dayBefore(day)) && minute + MINUTES_PER_DAY < from + length;
  return today || sinceYesterday;
}

/** ms UTC at which the window opens next; null while it is open. */
export function nextOpening(window: ChangeWindow, now: number): number | null {
  if (isWithin(window, now)) return null;
  const from = minutesOf(window.from);
  const sinceMidnight = localTime(window.timezone, now).minute;
  const thisMinute = now - (now % MINUTE_MS);
  // Two weeks: a weekly window can fall entirely into the hour that a change to summer time skips.
  for (let day = 0; day <= 14; day += 1) {
    const guess = thisMinute + (day * MINUTES_PER_DAY + from - sinceMidnight) * MINUTE_MS;
    // The clocks may change in between; where they leave that hour out, the window opens with the next.
    const off = from - localTime(window.timezone, guess).minute;
    const opening = [guess + off * MINUTE_MS, guess].find((at) => at > now && isWithin(window, at));
    if (opening !== undefined) return opening;
  }
  throw new Error(`the window never opens: ${JSON.stringify(window)}`);
}

function localTime(timezone: string, atMs: number): LocalTime {
  const format = new Intl.DateTimeFormat('en-GB', {
    timeZone: timezone,
    weekday: 'short',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
  });
  const parts = new Map(format.formatToParts(atMs).map((part) => [part.type, part.value]));
  const weekday = parts.get('weekday')?.toLowerCase() ?? '';
  const day = WEEK.find((name) => weekday.startsWith(name));
  if (day === undefined) throw new Error(`no weekday in ${JSON.stringify(weekday)}`);
  return { day, minute: Number(parts.get('hour')) * 60 + Number(parts.get('minute')) };
}

function minutesOf(text: string): number {
  const [hours, minutes] = text.split(':');
  return Number(hours) * 60 + Number(minutes);
}

function dayBefore(day: Weekday): Weekday {
  return WEEK[(WEEK.indexOf(day) + WEEK.length - 1) % WEEK.length] ?? day;
}
