/**
 * A call is a message that mentions people about an incident.
 *
 * Invariant: a call is answered only by what a person does after it. That is an acknowledgment, or the request, approval
 * or resumption of a run that repairs the outage.
 */
import type { Incident } from '../../domain/incident/incident.ts';
import { isRepair } from '../../domain/plan/plan.ts';
import { isDeferred, type Run } from '../../domain/run/run.ts';
import { isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Store } from '../../ports/store.ts';

const CALL_KINDS = ['incident-opened', 'incident-reopened', 'incident-worsened', 'watch-said'] as const;
const DECISION_KINDS = ['approval-asked', 'approval-given', 'run-resumed'] as const;

/** Returns the incident's last call, unless a user has answered it. */
export function findUnansweredCall(store: Store, incident: Incident): TimelineEntry | null {
  // Every call makes an acknowledged incident `open` again.
  if (incident.state !== 'open') return null;
  const call = findLastCall(store, incident);
  if (call === null) return null;
  const run = store.findActiveRun(incident.cluster);
  const isAnswered = run !== null && repairsOutage(run) && hasDecisionAfter(store, run, call);
  return isAnswered ? null : call;
}

function findLastCall(store: Store, { id }: Incident): TimelineEntry | null {
  const entries = CALL_KINDS.map((kind) => store.listTimeline({ incident: id, kind }));
  const calls = entries.flat().filter(isCall);
  return calls.toSorted((a, b) => a.sequence - b.sequence).at(-1) ?? null;
}

/** The reminder of a paused run also mentions people, but not about the incident. */
function isCall({ kind, run, says = [] }: TimelineEntry): boolean {
  return kind !== 'watch-said' || (run === null && says.some((payload) => 'mentions' in payload));
}

function repairsOutage(run: Run): boolean {
  return !isDeferred(run) && isRepair(run.plan);
}

function hasDecisionAfter(store: Store, { id }: Run, { sequence }: TimelineEntry): boolean {
  const entries = DECISION_KINDS.map((kind) => store.listTimeline({ run: id, kind, after: sequence }));
  return entries.flat().some((entry) => !isByLockstep(entry));
}
