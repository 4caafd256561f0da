/**
 * Stops the open runs in a restored database. Any of them may have been decided, resumed or ended after the backup, so
 * none may continue on its old approval. A run that has changed nothing ends as `stale`, and any other is paused
 * without its lease.
 */
import { hasSentChange, listPauseReasons } from '../../domain/run/admission.ts';
import { buildReplanAdvice, type Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { StateChange, Store } from '../../ports/store.ts';
import { formatRunEvents } from '../../messages/runs/run.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

const STATES = ['running', 'paused', 'approved', 'awaiting-approval'] as const;

/** Returns the stopped runs in their new state. */
export async function stopRestoredRuns(store: Omit<Store, 'close'>, now: number): Promise<readonly Run[]> {
  const stopped: Run[] = [];
  await store.expireRuns(now);
  const runs = store.listRuns({ states: STATES });
  for (const was of STATES) {
    for (const run of runs.filter(({ state }) => state === was)) {
      const changed = await store.transaction((tx) => {
        tx.setMeta(META_KEYS.leaseExpiry(run.id), '0');
        return tx.changeState(buildStateChange(run, { code: 'restored', was }, now));
      });
      if (changed.ok) stopped.push(changed.value);
    }
  }
  return stopped;
}

function buildStateChange(run: Run, restored: RunEvent<'restored'>, now: number): StateChange {
  const to = hasSentChange(run) ? 'paused' : 'stale';
  const explanation: readonly RunEvent[] =
    to === 'stale'
      ? [restored, buildReplanAdvice(run)]
      : [
          { code: 'needs-approval' },
          restored,
          ...listPauseReasons(run).filter(({ code }) => code !== 'restored'),
          { code: 'approve-again', run: run.id, isLeaseLost: true, retry: null },
        ];
  const events: readonly RunEvent[] = [{ code: 'about', run: run.id }, ...explanation];
  const about = { cluster: run.cluster, run: run.id, incident: run.incident, member: null, actor: 'lockstep' };
  const entry = {
    ...about,
    happenedAt: now,
    kind: `run-${to}`,
    text: formatRunEvents(events, getPackaging(run.plan)),
    evidence: null,
    says: events,
  } as const;
  return { run: run.id, from: [run.state], to, at: now, explanation, entries: [entry] };
}
