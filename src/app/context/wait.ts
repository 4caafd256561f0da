/** Waits until the run ends or pauses in this process, or the user stops waiting. */
import type { RunId } from '../../domain/common/ids.ts';
import type { CommandContext } from './command-context.ts';
import { raceWithAbort } from '../../ports/abortable.ts';

export async function waitForRun(ctx: CommandContext, run: RunId): Promise<void> {
  if (ctx.detached.aborted) return;
  await raceWithAbort(ctx.deps.runs.settled(run), ctx.detached);
}
