/** Parses the end of a mute. */
import { parseTimeOrDuration } from '../../domain/time/parse-time.ts';
import { err, type Result } from '../../domain/common/result.ts';
import type { MuteEndError } from '../../messages/watch.ts';

/** The longest allowed mute. For a longer one, turn monitoring off. */
const MAX_MUTE_MS = 30 * 86_400_000;

/**
 * Parses the end of a mute. Returns a time after `now`, in ms since the epoch, or the reason why the input is invalid.
 */
export function parseMuteUntil(text: string, now: number): Result<number, MuteEndError> {
  const timestamp = parseTimeOrDuration(text, now, 'next');
  if (!timestamp.ok) return err({ of: 'unread', typed: text.trim(), fault: timestamp.error });
  if (timestamp.value <= now) return err({ of: 'over' });
  return timestamp.value - now > MAX_MUTE_MS ? err({ of: 'too-long' }) : timestamp;
}
