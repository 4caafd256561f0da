/**
 * A run on which nobody works can't exist: what ends its worker is a fault of Lockstep itself, or a store that did not come back in time.
 * The run is paused then, so that a person decides; one that never began is stale.
 */
import type { Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { StoreError } from '../../ports/store.ts';
import type { RunContext } from '../run-context.ts';
import { pauseRun } from '../completion/finish-run.ts';

/** Rejects when not even that can be written. */
export async function settleWithoutWorker(context: RunContext, cause: unknown): Promise<Run> {
  const run = await context.journal.read();
  const problem = cause instanceof StoreError ? cause.problem.text : null;
  const why: readonly RunSays[] = [{ code: 'worker-lost', problem, wasRunning: run.state === 'running' }];
  if (run.state === 'approved') return leave(context, run, 'stale', [...why, { code: 'nothing-changed' }]);
  if (run.state !== 'running') return run;
  try {
    return await pauseRun(context, why);
  } catch {
    // What it does on the members before it pauses may be what failed.
    return leave(context, run, 'paused', why);
  }
}

async function leave(
  { journal, id }: RunContext,
  run: Run,
  to: 'stale' | 'paused',
  why: readonly RunSays[],
): Promise<Run> {
  const next: RunSays =
    to === 'stale' ? { code: 'recover', cluster: run.cluster } : { code: 'decide', run: id, canBeDone: null };
  const explanation = [...why, next];
  const kind = to === 'stale' ? 'run-stale' : 'run-paused';
  const entry = journal.entry(kind, [{ code: 'stands', run: id, as: to }, ...explanation]);
  return (await journal.move({ from: [run.state], to, explanation, entries: [entry] })).run;
}
