/**
 * `prepare-upgrade` starts a timer on each member, with which the member finishes the upgrade by itself. It must fire
 * only if Lockstep is gone. A running run therefore keeps restarting the timers, and a run that pauses or ends stops
 * them, because its process may exit.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';
import { listPreparedMembers } from '../../domain/run/unreverted-changes.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { RunContext } from '../run-context.ts';

/** The timers run for 30 minutes, which covers this interval and the longest attempt of a step. */
const RESTART_INTERVAL_MS = 300_000;

/** Restarts the timers if that is due, as it is after a resume. A member that misses it gets the next one. */
export async function keepTimersAhead({ deps, cluster, lease }: RunContext, run: Run): Promise<void> {
  const [now, members] = [deps.clock.nowMs(), listPreparedMembers(run)];
  if (members.length > 0 && Math.abs(now - lease.timersStartedAt) < RESTART_INTERVAL_MS) return;
  lease.timersStartedAt = now;
  if (members.length > 0) await deps.leaseClient.setTimers(cluster, members, run.id, 'restart');
}

/** Stops the timers, and returns a warning for any that may still be running. */
export async function stopTimers(
  { deps, cluster, id }: RunContext,
  members: readonly MemberName[],
): Promise<readonly RunEvent[]> {
  return members.length === 0
    ? []
    : reportRunningTimers(await deps.leaseClient.setTimers(cluster, members, id, 'stop'));
}

export function reportRunningTimers(members: readonly MemberName[]): readonly RunEvent[] {
  return members.length === 0 ? [] : [{ code: 'timer-left', members }];
}
