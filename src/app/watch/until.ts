/** The end of a silence as people write it: a span (`2h`), a time of day in UTC (`18:00`) or a moment (`2026-11-23 18:00Z`). */
import { parseMomentOrSpan } from '../../domain/time/parse-time.ts';
import { err, type Result } from '../../domain/common/result.ts';
import type { UntilFault } from '../../messages/watch.ts';

/** In ms. Whoever wants a longer silence turns the watch off. */
const LONGEST_MS = 30 * 86_400_000;

/** ms UTC, after `now`; else what is wrong with it. */
export function parseUntil(text: string, now: number): Result<number, UntilFault> {
  const moment = parseMomentOrSpan(text, now, 'next');
  if (!moment.ok) return err({ of: 'unread', typed: text.trim(), fault: moment.error });
  if (moment.value <= now) return err({ of: 'over' });
  return moment.value - now > LONGEST_MS ? err({ of: 'too-long' }) : moment;
}
