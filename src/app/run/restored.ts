/**
 * Stops the open runs of a restored database. Any of them may have been decided, continued or ended after the backup, so none continues
 * on its old approval. One that has changed nothing ends as `stale`; any other is paused without its lease.
 */
import { hasSentChange, leaseKey, pauseReasons } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import type { StateChange, Store } from '../../ports/store.ts';
import { runWords } from '../../messages/runs/run.ts';

const STATES = ['running', 'paused', 'approved', 'awaiting-approval'] as const;

/** Returns the runs that were stopped, as they are now. */
export async function stopRestoredRuns(store: Omit<Store, 'close'>, now: number): Promise<readonly Run[]> {
  const stopped: Run[] = [];
  await store.expireRuns(now);
  const runs = await store.listRuns({ states: STATES });
  for (const was of STATES) {
    for (const run of runs.filter(({ state }) => state === was)) {
      await store.setMeta(leaseKey(run.id), '0');
      const changed = await store.changeState(changeOf(run, { code: 'restored', was }, now));
      if (changed.ok) stopped.push(changed.value);
    }
  }
  return stopped;
}

function changeOf(run: Run, restored: RunSays<'restored'>, now: number): StateChange {
  const to = hasSentChange(VERBS, run) ? 'paused' : 'stale';
  const explanation: readonly RunSays[] =
    to === 'stale'
      ? [restored, { code: 'draft-again', cluster: run.cluster, strategy: run.strategy }]
      : [
          { code: 'needs-approval' },
          restored,
          ...pauseReasons(run).filter(({ code }) => code !== 'restored'),
          { code: 'approve-again', run: run.id, isLeaseLost: true, retry: null },
        ];
  const says: readonly RunSays[] = [{ code: 'about', run: run.id }, ...explanation];
  const about = { cluster: run.cluster, run: run.id, incident: run.incident, member: null, actor: 'lockstep' };
  const entry = { ...about, happenedAt: now, kind: `run-${to}`, text: runWords(says), evidence: null, says } as const;
  return { run: run.id, from: [run.state], to, at: now, explanation, entries: [entry] };
}
