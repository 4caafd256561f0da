/** What the threads of a run hear while Lockstep cannot write into its own database. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { shortTime } from '../cards/values.ts';

export function formatDatabaseBlocked(run: RunId, since: number, { text }: Problem): string {
  return `${run} waits: Lockstep cannot write to its own database since ${shortTime(since)}. ${text}`;
}

export function formatDatabaseRecovered(run: RunId, seconds: number): string {
  return `${run} goes on: Lockstep can write to its own database again, after ${seconds} s.`;
}
