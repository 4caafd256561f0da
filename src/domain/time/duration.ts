/**
 * Parses durations, both in the format that Lockstep prints and in the forms that users commonly type in chat and in
 * configuration files. Ambiguous input is rejected with its possible meanings. Also defines the error types of duration
 * and time parsing.
 */
import { err, ok, type Result } from '../common/result.ts';
import { DAY_MS, HOUR_MS } from './units.ts';

const INVALID_DURATION: DurationError = { of: 'no-span' };

/** Units in the order in which they must appear, largest first: `1 d 2 h 30 min`. */
const UNITS: readonly { readonly names: RegExp; readonly ms: number }[] = [
  { names: /^w(?:ks?|eeks?)?$/, ms: 604_800_000 },
  { names: /^d(?:ays?)?$/, ms: DAY_MS },
  { names: /^h(?:rs?|ours?)?$/, ms: HOUR_MS },
  { names: /^m(?:ins?|inutes?)?$/, ms: 60_000 },
  { names: /^s(?:ecs?|econds?)?$/, ms: 1000 },
  { names: /^ms(?:ecs?)?$|^milliseconds?$/, ms: 1 },
];
const VARIABLE_LENGTH_UNIT = /^(?:mos?|months?|y(?:rs?|ears?)?)$/;
const PART = /^\s*(?:,|and\b)?\s*(\d{1,9})(?:[.,](\d{1,9}))?\s*([a-z]*)\.?/;

export type DurationError =
  | { readonly of: 'no-span' | 'empty' | 'no-fixed-length' }
  /** The input, such as `2:10`, could be a time of day. */
  | { readonly of: 'time-of-day'; readonly hours: number; readonly minutes: string }
  | { readonly of: 'no-unit'; readonly count: string }
  /** The input, such as `1.500`, is ambiguous: the separator could be a decimal point or a thousands separator. */
  | { readonly of: 'thousands'; readonly whole: string; readonly decimals: string };

export type TimeError =
  | DurationError
  | { readonly of: 'no-moment' | 'neither' | 'dotted-time' | 'clock-change' | 'zone-name' | 'no-time' | 'no-such-day' }
  | { readonly of: 'in-the-past' | 'no-such-offset' | 'remark' | 'other-weekday' | 'not-at-night' | 'which-midnight' }
  /** The input, such as `02:00-04:00`, is a time range. It could also be `start` with `offset`, unless that is null. */
  | { readonly of: 'range'; readonly start: string; readonly offset: string | null }
  | { readonly of: 'minutes-or-months'; readonly count: number }
  /** The input, such as `22h30`, is a common way to write both. */
  | { readonly of: 'duration-or-time'; readonly hours: number; readonly minutes: string }
  /** The abbreviation, such as `CET`, is not the one that `zone` uses on that day. */
  | { readonly of: 'other-season'; readonly zone: string }
  /** The date, such as `12/11/2026`, is ambiguous. `one` and `other` are the two readings as ISO dates. */
  | { readonly of: 'two-days'; readonly one: string; readonly other: string };

/** Parses a duration such as `90s`, `2h30`, `1.5 h`, `7 days`, `1w` or `PT90M` into milliseconds. */
export function parseDuration(text: string): Result<number, DurationError> {
  let rest = normalizeDuration(text);
  if (rest === '') return err({ of: 'empty' });
  const [, hours, minutes] = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(rest) ?? [];
  if (hours !== undefined) return err({ of: 'time-of-day', hours: Number(hours), minutes: minutes ?? '' });
  let total = 0;
  let lastUnit = -1;
  let isCompact = false;
  while (rest !== '') {
    const [part, whole = '', decimals, name = ''] = PART.exec(rest) ?? [];
    if (part === undefined) return err(INVALID_DURATION);
    // In `2h30`, the trailing number is in the next smaller unit. In `2h30 m2`, `m2` is a name.
    const hasImpliedUnit: boolean = name === '' && isCompact && !/^\s/.test(rest);
    const unit = hasImpliedUnit ? lastUnit + 1 : UNITS.findIndex(({ names }) => names.test(name));
    if (name === '' && !hasImpliedUnit) {
      const isBareNumber = /^(?:\s|$)/.test(rest.slice(part.length));
      return err(isBareNumber ? { of: 'no-unit', count: whole } : INVALID_DURATION);
    }
    if (VARIABLE_LENGTH_UNIT.test(name)) return err({ of: 'no-fixed-length' });
    const unitMs = UNITS[unit]?.ms;
    if (unitMs === undefined || unit <= lastUnit) return err(INVALID_DURATION);
    if (decimals?.length === 3) return err({ of: 'thousands', whole, decimals });
    total += Number(`${whole}.${decimals ?? 0}`) * unitMs;
    isCompact = lastUnit === -1 || !/\d\s/.test(part);
    lastUnit = unit;
    rest = rest.slice(part.length);
  }
  return ok(Math.round(total));
}

function normalizeDuration(text: string): string {
  const normalized = text
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[\s,;!?]+$/, '')
    .replace(/^\s*\.(?=\d)/, '0.')
    .replace(/^\s*(?:[+-]|for\s|in\s)\s*|\s+ago$/g, '')
    .replace(/^(?:the )?(?:last|past) (?=\d)/, '')
    .trim();
  const iso = /^p(?:(\d+w)?(\d+d)?)(?:t(\d+h)?(\d+m)?(\d+(?:[.,]\d+)?s)?)?$/.exec(normalized);
  if (iso !== null) return iso.slice(1).filter(Boolean).join(' ');
  return normalized.replace(/^half an? /, '0.5 ').replace(/^(?:an?|one|(?:the )?(?:last|past)) (?=[a-z])/, '1 ');
}
