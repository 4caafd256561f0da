/** Messages posted to a run's threads when Lockstep cannot write to its own database, and when it can again. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { clockTime, formatSeconds } from '../../text/time.ts';

export function formatDatabaseBlocked(run: RunId, since: number, { text }: Problem): string {
  return `Run ${run} is blocked: Lockstep has been unable to write to its database since ${clockTime(since)}. ${text}`;
}

export function formatDatabaseRecovered(run: RunId, seconds: number): string {
  return `Run ${run} is continuing: Lockstep's database is writable again after ${formatSeconds(seconds)}.`;
}
