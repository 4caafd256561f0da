/** The key `updateSchedule` of a cluster: its schema, and the rules that involve other keys. */
import * as z from 'zod';
import { quoteForError } from '../domain/common/quoting.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import type { ChangeWindow, UpdateSchedule } from '../domain/observation/cluster-config.ts';
import { EVACUATION_MODES } from '../domain/plan/operations/evacuation.ts';
import { listCommonNames, parsePackageNames } from '../domain/plan/operations/package-names.ts';
import { isWithinWindow } from '../domain/policy/change-window.ts';
import { listOccurrences, type Recurrence } from '../domain/time/calendar.ts';
import { toTwentyFourHourClock } from '../domain/time/parse-time.ts';
import { listAll } from '../text/grammar.ts';
import type { Hint } from '../text/hint.ts';
import { formatPackageNamesError } from '../text/package-names.ts';
import { parseChoice, parseTimeOfDay, parseTimeZone, parseWeekday } from './values.ts';
import { FLAG, scalarOr, section, textAs } from './yaml-schema.ts';

type LocalRecurrence = Omit<Recurrence, 'timezone'>;

const WEEKS: ReadonlyMap<string, Recurrence['week']> = new Map<string, Recurrence['week']>([
  ['every', 'every'],
  ['weekly', 'every'],
  ['first', 1],
  ['1st', 1],
  ['second', 2],
  ['2nd', 2],
  ['third', 3],
  ['3rd', 3],
  ['fourth', 4],
  ['4th', 4],
  ['last', 'last'],
]);

/** `every second Tuesday` is refused, because it can also mean every other one. */
export function parseRecurrence(text: string): Result<LocalRecurrence, Hint> {
  const isMonthly = /\bmonth/i.test(text);
  const words = toTwentyFourHourClock(text)
    .toLowerCase()
    .replaceAll(/\b(?:(?:of|in) )?(?:the|each|every) month\b|\b(?:monthly|week|the|on|at)\b|,/g, ' ')
    .trim()
    .split(/\s+/);
  const [weekWord = '', dayWord = '', timeWord = '', ...rest] = words;
  const [week, day, time] = [WEEKS.get(weekWord), parseWeekday(dayWord), parseTimeOfDay(timeWord)];
  const isValid = week !== undefined && !(isMonthly && week === 'every') && rest.length === 0 && timeWord !== '24:00';
  if (isValid && day.ok && time.ok) return ok({ week, day: day.value, time: time.value });
  return err({
    text: `${quoteForError(text)} is not a valid schedule.`,
    next: 'Use every, first, second, third, fourth or last, then a weekday and a time, such as "second Tuesday 02:00". The time zone is set separately.',
  });
}

const NAME_LIST = textAs((text) => {
  const names = parsePackageNames(text);
  if (names.ok) return ok(names.value.join());
  return err({ text: `This key ${formatPackageNamesError(names.error)}.`, next: 'Use names such as [openssh, sudo].' });
});
const PACKAGES: z.ZodType<string> = scalarOr(
  NAME_LIST,
  z.array(NAME_LIST).transform((names) => names.join(',')),
);

/** The schedule as written. Without a time zone, it takes that of the maintenance window. */
export type ScheduleEntry = Omit<UpdateSchedule, 'timezone'> & { readonly timezone: string | undefined };

export const UPDATE_SCHEDULE: z.ZodType<ScheduleEntry> = section({
  when: textAs(parseRecurrence),
  timezone: textAs(parseTimeZone).optional(),
  security: FLAG.default(false),
  only: PACKAGES.default(''),
  except: PACKAGES.default(''),
  noReboot: FLAG.default(false),
  evacuation: textAs((text) => parseChoice(text, EVACUATION_MODES)).optional(),
}).transform(({ when, timezone, security, only, except, noReboot, evacuation }) => ({
  ...when,
  timezone,
  options: {
    ...(security && { security }),
    ...(only !== '' && { only }),
    ...(except !== '' && { except }),
    ...(noReboot && { 'no-reboot': noReboot }),
    ...(evacuation !== undefined && { [evacuation]: true as const }),
  },
}));

export function toUpdateSchedule(entry: ScheduleEntry, window: ChangeWindow | null | undefined): UpdateSchedule {
  return { ...entry, timezone: entry.timezone ?? window?.timezone ?? 'UTC' };
}

/** Five weeks in each season, because the two time zones may differ in their daylight saving time. */
const SAMPLE_PERIODS = [
  [Date.UTC(2027, 0, 1), Date.UTC(2027, 1, 5)],
  [Date.UTC(2027, 6, 1), Date.UTC(2027, 7, 5)],
] as const;

/** Returns why the schedule could not be kept. `first` is that of the cluster in `upgradeAfter`. */
export function findScheduleProblem(
  schedule: UpdateSchedule,
  window: ChangeWindow | undefined,
  first: UpdateSchedule | undefined,
): Hint | null {
  const listSamples = (each: Recurrence): readonly number[] =>
    SAMPLE_PERIODS.flatMap(([after, until]) => listOccurrences(each, after, until));
  const common = listCommonNames(String(schedule.options['only'] ?? ''), String(schedule.options['except'] ?? ''));
  if (common.length > 0)
    return { text: `only and except both name ${listAll(common)}.`, next: 'Keep each name in one of them.' };
  if ('no-reboot' in schedule.options && EVACUATION_MODES.some((mode) => mode in schedule.options))
    return { text: 'evacuation has no effect with noReboot.', next: 'Remove one of them.' };
  const fits = listSamples(schedule).map((at) => window === undefined || isWithinWindow(window, at));
  if (fits.includes(false)) {
    const season = fits.includes(true) ? ' for part of the year, because of daylight saving time' : '';
    return {
      text: `The update schedule starts outside the maintenance window${season}.`,
      next: 'Choose a day and a time within changeWindow, in its time zone. Its days are those on which it opens.',
    };
  }
  if (first === undefined) return null;
  if (schedule.week === 'every' && first.week !== 'every') {
    return {
      text: 'This cluster is updated every week, but the cluster in upgradeAfter only once a month.',
      next: 'Make this schedule monthly, as in "second Thursday 02:00", or the other one weekly.',
    };
  }
  if (first.week !== 'every' || !listSamples(first).includes(listSamples(schedule)[0] ?? 0)) return null;
  return {
    text: 'This cluster would be updated at the same time as the cluster in upgradeAfter.',
    next: 'Choose a later day or time.',
  };
}
