/** Recurring local times, such as 02:00 on the second Tuesday of each month. */
import { Cron } from 'croner';
import { DAY_MS, HOUR_MS, SECOND_MS } from './units.ts';

export type Weekday = 'mon' | 'tue' | 'wed' | 'thu' | 'fri' | 'sat' | 'sun';

export interface Recurrence {
  /** Which of the month's such days. */
  readonly week: 'every' | 1 | 2 | 3 | 4 | 'last';
  readonly day: Weekday;
  /** `HH:MM` in `timezone`. */
  readonly time: string;
  readonly timezone: string;
}

/** Lists the times after `after`, up to and including `until`. A change of daylight saving time neither skips nor repeats one. */
export function listOccurrences({ week, day, time, timezone }: Recurrence, after: number, until: number): number[] {
  const [hour, minute] = time.split(':').map(Number);
  const days = week === 'every' ? day : `${day}#${week === 'last' ? 'L' : week}`;
  return listMatches(`${minute} ${hour} * * ${days}`, timezone, after, until);
}

/** A request on the day itself must leave this long to approve it. */
const MIN_NOTICE_MS = 4 * HOUR_MS;

/** Lists 09:00 on each of the last three working days before a time, the earliest first. */
export function listMorningsBefore(at: number, timezone: string): readonly number[] {
  return listMatches('0 9 * * mon-fri', timezone, at - 7 * DAY_MS, at - MIN_NOTICE_MS).slice(-3);
}

/** The scheduler and the metrics ask again and again, so the matches are kept for each period of this length. */
const PERIOD_MS = 14 * DAY_MS;
const MATCHES = new Map<string, readonly number[]>();

function listMatches(pattern: string, timezone: string, after: number, until: number): number[] {
  const first = Math.floor(after / PERIOD_MS);
  return Array.from({ length: Math.floor(until / PERIOD_MS) - first + 1 }, (_, index) => (first + index) * PERIOD_MS)
    .flatMap((start) => listMatchesInPeriod(pattern, timezone, start))
    .filter((at) => at > after && at <= until);
}

function listMatchesInPeriod(pattern: string, timezone: string, start: number): readonly number[] {
  const key = `${pattern} ${timezone} ${start}`;
  const known = MATCHES.get(key);
  if (known !== undefined) return known;
  const cron = new Cron(pattern, { timezone });
  const times: number[] = [];
  let next = cron.nextRun(new Date(start - SECOND_MS));
  for (; next !== null && next.getTime() < start + PERIOD_MS; next = cron.nextRun(next)) times.push(next.getTime());
  MATCHES.set(key, times);
  return times;
}
