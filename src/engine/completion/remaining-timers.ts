/** Stops the timers on members that did not respond when their upgrade was paused or aborted. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { reportRunningTimers } from '../lease/upgrade-timers.ts';
import type { RunContext } from '../run-context.ts';
import { releaseMembers } from './clean-up.ts';

/** The warnings of an aborted run that another cleanup replaces. */
const CLEANUP_WARNINGS: ReadonlySet<RunEvent['code']> = new Set(['timer-left', 'upgrade-left', 'marker-left']);

export function listRunningTimers({ explanation }: Run): readonly MemberName[] {
  return (explanation ?? []).flatMap((event) => (event.code === 'timer-left' ? event.members : []));
}

export async function stopRemainingTimers(context: RunContext): Promise<Run> {
  const { deps, cluster, id, journal } = context;
  const found = journal.read();
  const members = [...new Set(listRunningTimers(found))];
  if (members.length === 0) return found;
  const left = await deps.leaseClient.setTimers(cluster, members, id, 'stop');
  const stopped = members.filter((member) => !left.includes(member));
  // The run may have been aborted in the meantime.
  const run = journal.read();
  if (stopped.length === 0 || (run.state !== 'paused' && run.state !== 'aborted')) return run;
  const events = run.explanation ?? [];
  // The member has also missed the cleanup of an abort, and would refuse the next upgrade until it has had it.
  const explanation =
    run.state === 'aborted'
      ? [...events.filter(({ code }) => !CLEANUP_WARNINGS.has(code)), ...(await releaseMembers(context, run))]
      : events.flatMap((event) => (event.code === 'timer-left' ? reportRunningTimers(left) : [event]));
  const entries = [journal.entry('note', { code: 'timer-stopped', members: stopped })];
  return (await journal.transition({ from: [run.state], to: run.state, explanation, entries })).run;
}
