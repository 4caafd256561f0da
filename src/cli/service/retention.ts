/**
 * Applies the `keep` retention policy. Old entries, runs and incidents move to an archive file that can still be read
 * and verified. Old exports are deleted, since they can be regenerated. Data of open incidents and runs is never
 * removed.
 */
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { SqliteStore } from '../../adapters/sqlite/open-store.ts';
import type { RetentionPolicy } from '../../config/clusters-schema.ts';
import { OPEN_STATES } from '../../domain/run/run.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import type { Log } from '../../ports/system.ts';
import { REPORT_FORMATS } from '../../report/formats.ts';

export interface RetentionOptions {
  readonly store: Pick<SqliteStore, 'archive' | 'listIncidents' | 'listRuns' | 'dataDir'>;
  readonly policy: RetentionPolicy;
  readonly nowMs: number;
  readonly log: Pick<Log, 'info' | 'error'>;
}

/** Archiving starts once records are this far past their retention period, which yields about one archive per month. */
const MONTH_MS = 30 * DAY_MS;

export async function applyRetention(options: RetentionOptions): Promise<void> {
  const { runsMs, exportsMs } = options.policy;
  if (exportsMs !== null) removeExports(options, options.nowMs - exportsMs);
  if (runsMs !== null) await archiveOldRecords(options, options.nowMs - runsMs);
}

async function archiveOldRecords({ store, nowMs, log }: RetentionOptions, before: number): Promise<void> {
  for (let due = before - MONTH_MS; ; due = before) {
    const outcome = await store.archive({ before, due, now: nowMs });
    if (outcome.kind === 'broken') {
      log.error('timeline hash chain is broken; skipping archiving', { sequence: outcome.sequence });
    }
    if (outcome.kind !== 'archived') return;
    log.info('archived old timeline entries', { ...outcome.archived });
  }
}

const EXPORT = new RegExp(`^timeline-(.+?)(?:-\\d{8}-\\d{6})?\\.(?:${REPORT_FORMATS.join('|')})$`);

function removeExports({ store, log }: RetentionOptions, before: number): void {
  const open = listOpenSubjects(store);
  const directory = join(store.dataDir, 'exports');
  const expired = listFiles(directory).filter((file) => {
    const name = EXPORT.exec(file)?.[1];
    if (name === undefined || open.has(name) || (name === 'everything' && open.size > 0)) return false;
    return statSync(join(directory, file)).mtimeMs < before;
  });
  for (const file of expired) rmSync(join(directory, file), { force: true });
  if (expired.length > 0) log.info('removed old exports', { count: expired.length });
}

/** Returns the IDs of open incidents and runs, and the names of their clusters. */
function listOpenSubjects(store: RetentionOptions['store']): ReadonlySet<string> {
  const incidents = store.listIncidents({ states: ['open', 'acknowledged', 'mitigated'] });
  const runs = store.listRuns({ states: OPEN_STATES });
  return new Set([...incidents, ...runs].flatMap(({ id, cluster }) => [id, cluster]));
}

function listFiles(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
