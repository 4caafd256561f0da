/**
 * What the service does with its own records once they are older than `keep` says: entries, runs and incidents go into a file that can
 * still be read and proven, exports are removed, since each can be made again. Nothing goes of what is open.
 */
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { SqliteStore } from '../adapters/sqlite/open-store.ts';
import type { KeepPolicy } from '../config/clusters-schema.ts';
import { OPEN_STATES } from '../domain/run/run.ts';
import type { Log } from '../ports/system.ts';
import { REPORT_FORMATS } from '../report/formats.ts';

export interface Keeping {
  readonly store: Pick<SqliteStore, 'archive' | 'listIncidents' | 'listRuns' | 'dataDir'>;
  readonly policy: KeepPolicy;
  readonly nowMs: number;
  readonly log: Pick<Log, 'info' | 'error'>;
}

/** About one archive a month. */
const MONTH_MS = 30 * 86_400_000;

export async function keep(keeping: Keeping): Promise<void> {
  const { runsMs, exportsMs } = keeping.policy;
  if (exportsMs !== null) await removeExports(keeping, keeping.nowMs - exportsMs);
  if (runsMs !== null) await archive(keeping, keeping.nowMs - runsMs);
}

async function archive({ store, nowMs, log }: Keeping, before: number): Promise<void> {
  for (let due = before - MONTH_MS; ; due = before) {
    const outcome = await store.archive({ before, due, now: nowMs });
    if (outcome.kind === 'broken') {
      log.error('the timeline is not whole, so nothing of it is archived', { sequence: outcome.sequence });
    }
    if (outcome.kind !== 'archived') return;
    log.info('the beginning of the timeline was archived', { ...outcome.archived });
  }
}

const EXPORT = new RegExp(`^timeline-(.+?)(?:-\\d{8}-\\d{6})?\\.(?:${REPORT_FORMATS.join('|')})$`);

async function removeExports({ store, log }: Keeping, before: number): Promise<void> {
  const open = await openNames(store);
  const directory = join(store.dataDir, 'exports');
  const gone = filesIn(directory).filter((file) => {
    const name = EXPORT.exec(file)?.[1];
    if (name === undefined || open.has(name) || (name === 'everything' && open.size > 0)) return false;
    return statSync(join(directory, file)).mtimeMs < before;
  });
  for (const file of gone) rmSync(join(directory, file), { force: true });
  if (gone.length > 0) log.info('old exports were removed', { count: gone.length });
}

/** Incidents and runs that are not over, and their clusters. */
async function openNames(store: Keeping['store']): Promise<ReadonlySet<string>> {
  const incidents = await store.listIncidents({ states: ['open', 'acknowledged', 'mitigated'] });
  const runs = await store.listRuns({ states: OPEN_STATES });
  return new Set([...incidents, ...runs].flatMap(({ id, cluster }) => [id, cluster]));
}

function filesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
