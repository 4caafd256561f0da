/** Puts values through the migration from format 12, whose databases can hold what any earlier release has stored. */
import { migrate, wrapDatabase } from '../../../src/adapters/sqlite/connection.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { MIGRATIONS } from '../../../src/adapters/sqlite/migrations.ts';
import { insertEntries } from '../../../src/adapters/sqlite/timeline.ts';
import type { NewTimelineEntry, TimelineEntry } from '../../../src/domain/timeline/timeline.ts';
import { type AvailabilityHistory, computeHistory } from '../../../src/domain/watch/availability.ts';
import { anEntry, PROD } from '../contract/store-fixtures.ts';

let emptyDatabase: Buffer | null = null;

/** Returns the `meta` table after the migration. A string is stored as it is, and any other value as JSON. */
export function migrateMeta(
  meta: Readonly<Record<string, unknown>>,
  entries: readonly NewTimelineEntry[] = [],
): Record<string, string> {
  emptyDatabase ??= createEmptyDatabase();
  const raw = openDatabase(emptyDatabase);
  insertEntries(wrapDatabase(raw, ':memory:'), entries, 0);
  for (const [key, value] of Object.entries(meta))
    raw.prepare('INSERT INTO meta VALUES (?, ?)').run(key, typeof value === 'string' ? value : JSON.stringify(value));
  migrate(raw);
  const rows = raw.prepare<[], [string, string]>('SELECT key, value FROM meta').raw().all();
  raw.close();
  return Object.fromEntries(rows);
}

/** Returns a store that can only read the migrated `meta` table. */
export function openMigratedMeta(...stored: Parameters<typeof migrateMeta>) {
  const meta = migrateMeta(...stored);
  return { getMeta: (key: string) => meta[key] ?? null };
}

export interface PastHistoryOptions {
  readonly from: number;
  readonly to: number;
  /** The time of the last probe, or null if there was none. */
  readonly until: number | null;
  readonly members: readonly string[];
}

/** Computes the history of a cluster from the timeline of a release that kept no record of problems. */
export function computeMigratedHistory(
  entries: readonly TimelineEntry[],
  { from, to, until, members }: PastHistoryOptions,
): AvailabilityHistory {
  const states = Object.fromEntries(members.map((member) => [member, 'serving']));
  const meta = migrateMeta(
    { 'findings:prod': [], ...(until !== null && { 'members:prod': { at: until, states } }) },
    entries.map((entry) => ({ ...entry, cluster: PROD })),
  );
  return computeHistory(entries, { from, to, record: JSON.parse(meta['problems:prod']).record });
}

/** Builds an entry of the cluster `prod`. */
export function aPastEntry(happenedAt: number, parts: Partial<NewTimelineEntry>): NewTimelineEntry {
  return anEntry('', { happenedAt, ...parts });
}

function createEmptyDatabase(): Buffer {
  const raw = openDatabase(':memory:');
  for (const sql of MIGRATIONS.slice(0, 12)) raw.exec(String(sql));
  raw.pragma('user_version = 12');
  const content = raw.serialize();
  raw.close();
  return content;
}
