/** The end of Lockstep's timeline, read before a failed test's data directory is removed. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { entriesNow } from '../soak/entries.ts';
import { MAX_TIMELINE_LINES } from './failure-report.ts';

declare module 'vitest' {
  interface TaskMeta {
    timeline?: readonly string[];
  }
}

/** Merges the timelines of these data directories and of those directly below them. */
export function readTimelineTail(...directories: readonly string[]): readonly string[] {
  try {
    return directories
      .flatMap((dir) => [dir, ...readdirSync(dir).map((name) => join(dir, name))])
      .filter((dir) => existsSync(join(dir, 'lockstep.db')))
      .flatMap((dir) => entriesNow(dir))
      .toSorted((one, other) => one.recordedAt - other.recordedAt)
      .slice(-MAX_TIMELINE_LINES)
      .map(({ happenedAt, kind, text }) => `${new Date(happenedAt).toISOString().slice(11, 19)} ${kind}: ${text}`);
  } catch (error) {
    // The test's own failure matters more than this one.
    return [`The timeline could not be read: ${String(error)}`];
  }
}

/** Hands the timeline of a failed test to the reporter. Call it after the test has ended. */
export function attachTimeline(task: TestContext['task'], ...directories: readonly string[]): void {
  if (task.result?.state === 'fail') task.meta.timeline = readTimelineTail(...directories);
}
