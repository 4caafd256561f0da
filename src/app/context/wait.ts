/** Waiting for a run: until it ends or pauses here, or until the person no longer waits. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Call } from './command-context.ts';
import { orStopped } from '../../ports/abortable.ts';

export async function waitForRun(call: Call, run: RunId): Promise<void> {
  if (call.detached.aborted) return;
  await orStopped(call.deps.runs.settled(run), call.detached);
}
