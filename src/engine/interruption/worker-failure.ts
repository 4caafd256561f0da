/**
 * Handles a worker that failed because of a bug in Lockstep or a database that stayed unavailable. A run must not
 * remain active without a worker, so it is paused for an operator decision. A run that never started ends as `stale`.
 */
import { reportUnreadInstances } from '../../domain/run/instance-outcome.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { StoreError } from '../../ports/store.ts';
import { listPreparedMembers } from '../../domain/run/unreverted-changes.ts';
import { reportRunningTimers } from '../lease/upgrade-timers.ts';
import type { RunContext } from '../run-context.ts';
import { pauseRun } from '../completion/finish-run.ts';

/** Pauses or ends the run of a failed worker. Rejects if the run's new state cannot be written to the database. */
export async function handleWorkerFailure(context: RunContext, cause: unknown): Promise<Run> {
  const run = context.journal.read();
  const problem = cause instanceof StoreError ? cause.problem.text : null;
  const why: readonly RunEvent[] = [{ code: 'worker-lost', problem, wasRunning: run.state === 'running' }];
  if (run.state === 'approved') return stopWithoutCleanup(context, run, 'stale', [...why, { code: 'nothing-changed' }]);
  if (run.state !== 'running') return run;
  try {
    return await pauseRun(context, why);
  } catch {
    // The cleanup on the members may be what failed, so pause without it.
    const leftovers = [...reportUnreadInstances(run), ...reportRunningTimers(listPreparedMembers(run))];
    return stopWithoutCleanup(context, run, 'paused', [...why, ...leftovers]);
  }
}

async function stopWithoutCleanup(
  { journal, id }: RunContext,
  run: Run,
  to: 'stale' | 'paused',
  why: readonly RunEvent[],
): Promise<Run> {
  const next: RunEvent =
    to === 'stale' ? { code: 'recover', cluster: run.cluster } : { code: 'decide', run: id, canBeDone: null };
  const explanation = [...why, next];
  const kind = to === 'stale' ? 'run-stale' : 'run-paused';
  const entry = journal.entry(kind, [{ code: 'stands', run: id, as: to }, ...explanation]);
  return (await journal.transition({ from: [run.state], to, explanation, entries: [entry] })).run;
}
