/**
 * Spans of time, as they are read: what `words/spans.ts` writes, and what people write of their own accord, in chats and in files alike.
 * Whatever could mean two things is refused with what it could mean. Pure.
 */
import type { SpanFault } from './duration-errors.ts';
import { err, ok, type Result } from '../common/result.ts';

const NO_SPAN: SpanFault = { of: 'no-span' };

/** Largest first, as they follow one another: `1 d 2 h 30 min`. */
const UNITS: readonly { readonly names: RegExp; readonly ms: number }[] = [
  { names: /^w(?:ks?|eeks?)?$/, ms: 604_800_000 },
  { names: /^d(?:ays?)?$/, ms: 86_400_000 },
  { names: /^h(?:rs?|ours?)?$/, ms: 3_600_000 },
  { names: /^m(?:ins?|inutes?)?$/, ms: 60_000 },
  { names: /^s(?:ecs?|econds?)?$/, ms: 1000 },
  { names: /^ms(?:ecs?)?$|^milliseconds?$/, ms: 1 },
];
const LONG_UNIT = /^(?:mos?|months?|y(?:rs?|ears?)?)$/;
const PART = /^\s*(?:,|and\b)?\s*(\d{1,9})(?:[.,](\d{1,9}))?\s*([a-z]*)\.?/;

/** `90s`, `2h30`, `1.5 h`, `7 days`, `1w`, `PT90M` … in ms; else why not. */
export function parseDuration(text: string): Result<number, SpanFault> {
  let rest = normalised(text);
  if (rest === '') return err({ of: 'empty' });
  const [, hours, minutes] = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(rest) ?? [];
  if (hours !== undefined) return err({ of: 'time-of-day', hours: Number(hours), minutes: minutes ?? '' });
  let total = 0;
  let last = -1;
  while (rest !== '') {
    const [part, whole = '', decimals, name = ''] = PART.exec(rest) ?? [];
    if (part === undefined) return err(NO_SPAN);
    // `2h30`: the number counts the next smaller unit.
    const isGlued = name === '' && last >= 0 && !/^\s/.test(rest);
    const unit = isGlued ? last + 1 : UNITS.findIndex(({ names }) => names.test(name));
    if (name === '' && !isGlued) {
      const isAlone = /^(?:\s|$)/.test(rest.slice(part.length));
      return err(isAlone ? { of: 'no-unit', count: whole } : NO_SPAN);
    }
    if (LONG_UNIT.test(name)) return err({ of: 'no-fixed-length' });
    const size = UNITS[unit]?.ms;
    if (size === undefined || unit <= last) return err(NO_SPAN);
    if (decimals?.length === 3) return err({ of: 'thousands', whole, decimals });
    total += Number(`${whole}.${decimals ?? 0}`) * size;
    last = unit;
    rest = rest.slice(part.length);
  }
  return ok(Math.round(total));
}

function normalised(text: string): string {
  const plain = text
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[\s,;!?]+$/, '')
    .replace(/^\s*\.(?=\d)/, '0.')
    .replace(/^\s*(?:[+-]|for\s|in\s)\s*|\s+ago$/g, '')
    .replace(/^(?:the )?(?:last|past) (?=\d)/, '')
    .trim();
  const iso = /^p(?:(\d+w)?(\d+d)?)(?:t(\d+h)?(\d+m)?(\d+(?:[.,]\d+)?s)?)?$/.exec(plain);
  if (iso !== null) return iso.slice(1).filter(Boolean).join(' ');
  return plain.replace(/^half an? /, '0.5 ').replace(/^(?:an?|one|(?:the )?(?:last|past)) (?=[a-z])/, '1 ');
}
