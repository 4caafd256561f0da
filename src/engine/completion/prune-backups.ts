/**
 * Removes backups of earlier runs after a verified run, according to the cluster's retention policy. Only finished runs
 * in this installation's database are considered, and the newest and recent backups are kept. A failed removal is
 * reported and retried after the next run.
 */
import type { BackupPolicy } from '../../domain/observation/cluster-config.ts';
import type { RunId } from '../../domain/common/ids.ts';
import { isEnded, type Run } from '../../domain/run/run.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { RunContext } from '../run-context.ts';

const MAX_RUNS_SCANNED = 500;
/** The most runs that a member accepts in one `prune-backups` call. */
const MAX_PRUNED_RUNS = 50;

/**
 * Returns the runs whose backups may be removed, oldest first. `current` counts toward the number of backups to keep.
 */
export function listPrunableRuns(
  runs: readonly Run[],
  current: RunId,
  policy: BackupPolicy,
  now: number,
): readonly Run[] {
  return runs
    .filter((run) => run.id !== current && run.plan.stages.some(({ steps }) => steps.some(isBackupStep)))
    .filter(({ startedAt }) => startedAt !== null)
    .sort((a, b) => b.createdAt - a.createdAt)
    .slice(Math.max(0, policy.keep - 1))
    .filter(({ state, endedAt }) => isEnded(state) && endedAt !== null && now - endedAt > policy.olderThanMs)
    .reverse();
}

function isBackupStep({ call }: Run['plan']['stages'][number]['steps'][number]): boolean {
  return call.kind === 'back-up';
}

export async function pruneBackups(context: RunContext): Promise<void> {
  const { deps, cluster, journal, id } = context;
  const runs = deps.store.listRuns({ cluster: cluster.name, limit: MAX_RUNS_SCANNED });
  const due: RunId[] = [];
  for (const run of listPrunableRuns(runs, id, cluster.backups, deps.clock.nowMs())) {
    if (due.length < MAX_PRUNED_RUNS && deps.store.getMeta(META_KEYS.backupsPruned(run.id)) === null) due.push(run.id);
  }
  if (due.length === 0) return;
  const members = cluster.members.map(({ name }) => name);
  const failedMembers = await deps.leaseClient.pruneBackups(cluster, members, due);
  const now = deps.clock.nowMs();
  await deps.store.transaction((tx) => {
    tx.appendTimeline([journal.entry('note', { code: 'pruned', runs: due, left: failedMembers })], now);
    for (const run of failedMembers.length > 0 ? [] : due) tx.setMeta(META_KEYS.backupsPruned(run), String(now));
  });
}
