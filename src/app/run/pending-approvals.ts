/**
 * Handles pending approval requests: posts one reminder, and a notice when the request expires.
 */
import type { ClusterName } from '../../domain/common/ids.ts';
import { SCHEDULE_PRINCIPAL } from '../../domain/common/person.ts';
import { listMorningsBefore } from '../../domain/time/calendar.ts';
import { HOUR_MS } from '../../domain/time/units.ts';
import type { Run } from '../../domain/run/run.ts';
import { buildOwnEntry, isByLockstep } from '../../domain/timeline/timeline.ts';
import { formatRepairWithdrawn, formatRunEvents } from '../../messages/runs/run.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { AppDeps } from '../context/deps.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { Writing } from '../../ports/store.ts';

type Deps = Pick<AppDeps, 'store' | 'clock' | 'outbox' | 'clusters'>;

/** Expires overdue plans and announces the expiry in their threads. */
export async function expirePlans(deps: Deps): Promise<void> {
  const expired = await deps.store.expireRuns(deps.clock.nowMs());
  if (expired.length > 0) deps.outbox.kick();
}

/** Ends a repair that still awaits approval when its outage is over, so that no approver is called for it. */
export function withdrawRepairPlan({ store, tx, clock }: Writing<Deps>, cluster: ClusterName): void {
  const run = store.findActiveRun(cluster);
  if (run?.state !== 'awaiting-approval' || run.plan.isRepair !== true) return;
  const at = clock.nowMs();
  const explanation = [
    { code: 'text', text: formatRepairWithdrawn() },
    { code: 'look', cluster },
  ] as const;
  const events = [{ code: 'stands', run: run.id, as: 'stale' }, ...explanation] as const;
  const entry = buildOwnEntry(cluster, 'run-stale', at, formatRunEvents(events, getPackaging(run.plan)));
  const entries = [{ ...entry, run: run.id, incident: run.incident, says: events }];
  tx.changeState({ run: run.id, from: [run.state], to: 'stale', at, explanation, entries });
}

export async function processPendingApprovals(deps: Deps): Promise<void> {
  const now = deps.clock.nowMs();
  await expirePlans(deps);
  const waiting = deps.store.listRuns({ states: ['awaiting-approval'] });
  const due = waiting.filter((run) => now >= getReminderTime(deps, run));
  const reminded = await Promise.all(due.map((run) => remind(deps, run, now)));
  if (reminded.includes(true)) deps.outbox.kick();
}

/** A round of the update schedule waits for days, so its reminder comes on the last working day. Any other comes halfway. */
function getReminderTime(deps: Deps, { cluster, requestedBy, createdAt, expiresAt }: Run): number {
  const schedule = requestedBy === SCHEDULE_PRINCIPAL ? findCluster(deps, cluster)?.updateSchedule : undefined;
  const morning = schedule && listMorningsBefore(expiresAt, schedule.timezone).at(-1);
  return morning !== undefined && morning > createdAt + HOUR_MS ? morning : (createdAt + expiresAt) / 2;
}

/**
 * Posts a reminder that the run awaits approval. Returns false if this or an earlier process has already posted one.
 */
async function remind({ store }: Deps, run: Run, now: number): Promise<boolean> {
  const requests = store.listTimeline({ run: run.id }).filter(({ kind }) => kind === 'approval-asked');
  if (requests.some(isByLockstep)) return false;
  const events = [{ code: 'still-waits', run: run.id, leftMs: run.expiresAt - now }] as const;
  const about = { cluster: run.cluster, run: run.id, incident: run.incident, member: null };
  const content = {
    actor: 'lockstep',
    text: formatRunEvents(events, getPackaging(run.plan)),
    evidence: null,
    says: events,
  };
  const entry = { ...about, ...content, happenedAt: now, kind: 'approval-asked' } as const;
  await store.appendTimeline([entry], now);
  return true;
}
