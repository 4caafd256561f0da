/** Replies to `approve` and `reject`. */
import { listDeadMembers, removesFailedJoin } from '../../domain/plan/plan.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';
import { inflect, listAll } from '../../text/grammar.ts';
import { clockTime } from '../../text/time.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { formatStoppedInstances, listStopConfirmations } from '../cards/plan.ts';
import { formatRunAction, runNoun } from '../cards/values.ts';

/** Names a run with its action and cluster, so that a confirmation shows what was decided. */
export function formatRunIdentity(run: Run): string {
  return `run ${run.id} on ${run.cluster} (${runNoun(run)})`;
}

export function formatNeedsAnotherApproval(run: Run): string {
  return `Approved ${formatRunIdentity(run)}. It still needs approval from another approver.`;
}

/** `at` is the scheduled start in epoch ms, or null if the run starts immediately. */
export function formatApprovedAndStarting(run: Run, at: number | null): string {
  return `Approved ${formatRunIdentity(run)}. It starts ${at === null ? 'now' : `at ${clockTime(at, run.createdAt)}`}.`;
}

export function formatReapproved(run: Run, { resumes }: { readonly resumes: boolean }): string {
  return `Approved ${formatRunIdentity(run)}. ${resumes ? 'Lockstep will recheck it and resume it' : 'An operator can now resume it'}.`;
}

export function formatAbortAccepted(run: Run): string {
  if (run.state === 'aborted') return `Aborted ${formatRunIdentity(run)}.`;
  return `Requested an abort of ${formatRunIdentity(run)}. A step that is in progress finishes first.`;
}

export function formatResumeAccepted(run: Run, verdict: 'retry' | 'done'): string {
  return `${verdict === 'retry' ? 'Requested a retry of' : 'Requested to mark the step as done in'} ${formatRunIdentity(run)}.`;
}

/** Explains why a run can no longer be approved or rejected. */
export function formatNotAwaitingApproval({ id, state }: Pick<Run, 'id' | 'state'>): string {
  if (state === 'expired') return `Run ${id} expired because it was not approved in time.`;
  if (state === 'stale') return `Run ${id} is stale: its plan is out of date and can no longer run.`;
  return `Run ${id} is not awaiting approval (state: ${state}).`;
}

export function formatAlreadyApproved(run: RunId): string {
  return `You have already approved run ${run}. It still needs approval from another approver.`;
}

export function formatSelfApprovalDenied(): string {
  return 'You requested this run, so another approver must approve it.';
}

export function formatConfirmStopRequired(run: Run): string {
  const confirmations = listStopConfirmations(run.plan);
  const remedy =
    confirmations.length === 0 ? 'leave out --confirm-stop' : `confirm that with ${confirmations.join(' ')}`;
  return `On ${run.cluster}, the plan to ${formatRunAction(run, 'base')} stops ${formatStoppedInstances(run.plan)}. To approve it, ${remedy}.`;
}

export function formatConfirmDeadRequired(plan: Run['plan'], typed: string | null): string {
  const dead = listDeadMembers(plan);
  if (dead.length === 0) return 'This plan declares no member dead, so approve it without --confirm-dead.';
  if (removesFailedJoin(plan))
    return `This run removes ${listAll(dead)}, whose join has failed. To approve it, type exactly that name.`;
  const declares = `This run declares ${listAll(dead)} dead and cannot be undone.`;
  return typed === null
    ? `${declares} To approve it, confirm that ${inflect(dead.length, 'the host is gone for good by typing its name', 'the hosts are gone for good by typing their names, separated by commas')}.`
    : `${declares} You typed “${truncate(typed, 80)}”, which does not match. Type exactly ${inflect(dead.length, 'that name', 'those names, in any order and separated by commas')}.`;
}

export function formatClusterNotConfigured(cluster: string): string {
  return `Cluster ${cluster} is no longer configured.`;
}
