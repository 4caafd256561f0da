/** Says what a daemon does with its users' work when it stops, on the plan and while the run waits for it. */
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { ShutdownDelay } from '../../procedures/shared/shutdown.ts';
import { listOperations } from '../../text/stop-gate.ts';
import { formatDuration } from '../../text/time.ts';

/** Returns the sentence that ends a plan's downtime, or null if the plan stops no online daemon. */
export function formatShutdownWait({ shutdownWaitS }: Plan): string | null {
  if (shutdownWaitS === undefined) return null;
  if (shutdownWaitS === 0) return 'Running operations and exec sessions are cut off.';
  return `A running operation or exec session adds up to ${formatDuration(shutdownWaitS * 1000)}.`;
}

export function formatShutdownDelay(member: string, { operations, waitS }: ShutdownDelay, pkg: Packaging): string {
  return `${pkg.product} on ${member} accepts no changes, and waits up to ${formatDuration(waitS * 1000)} for this to end: ${listOperations(operations)}.`;
}
