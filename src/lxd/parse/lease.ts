/**
 * The parsed line of a lock file. The probe sends the member's current Unix time with the line, so that the deadline is
 * compared with the clock that wrote it.
 */
import { RUN_ID_PATTERN } from '../../domain/common/ids.ts';
import type { LockFacts } from '../../domain/observation/observation.ts';

export type LockLine =
  | {
      readonly kind: 'held';
      readonly installation: string;
      readonly run: string;
      readonly by: string;
      readonly leftS: number;
    }
  | { readonly kind: 'unreadable' };

const LOCK_LINE =
  /^(\d{1,12}) lockstep-marker 1 ([A-Za-z0-9][A-Za-z0-9.-]{0,63}) (r[0-9a-z]{6}) (\d{1,12}) \d{1,12} ([A-Za-z0-9@._:+-]{1,80})$/;
/**
 * A lock deadline more than this many seconds ahead is invalid. The script that acquires the lock uses the same limit.
 */
const MAX_DEADLINE_AHEAD_S = 86_400;

/** `value` is the rest of the `marker` line in the probe's output, or null if there is no lock file. */
export function parseLockLine(value: string | null): LockLine | null {
  if (value === null) return null;
  const [, now, installation = '', run = '', until, by = ''] = LOCK_LINE.exec(value) ?? [];
  const leftS = Number(until) - Number(now);
  if (!RUN_ID_PATTERN.test(run) || leftS > MAX_DEADLINE_AHEAD_S) return { kind: 'unreadable' };
  return { kind: 'held', installation, run, by, leftS };
}

export function toLockFacts(
  line: LockLine | null,
  context: { readonly receivedAt: number; readonly installation?: string },
): LockFacts | null {
  if (line === null || line.kind === 'unreadable') return line;
  const { installation, run, by, leftS } = line;
  return {
    kind: 'held',
    installation,
    run,
    by,
    isOurs: installation === context.installation,
    until: context.receivedAt + leftS * 1000,
    isOver: leftS <= 0,
  };
}
