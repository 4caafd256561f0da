/** What is answered to somebody who approves or rejects a run. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';
import { formatScheduledTime } from '../time.ts';
import { type RichText, lxdCommand } from '../../domain/common/rich-text.ts';

export function formatNeedsAnotherApproval(run: RunId): string {
  return `Approved ${run}; it needs somebody else’s approval too.`;
}

/** `at`: ms; null where it starts now. */
export function formatApprovedAndStarting(run: RunId, at: number | null): string {
  return `Approved ${run}; it starts${at === null ? '' : ` at ${formatScheduledTime(at)}`}.`;
}

export function formatReapproved(run: RunId, { resumes }: { readonly resumes: boolean }): string {
  return `Approved ${run}; ${resumes ? 'it is checked again and resumed' : 'an operator can resume it now'}.`;
}

export function formatRunRejected(run: RunId): string {
  return `Rejected ${run}.`;
}

/** Why nothing is to be decided about it. */
export function formatNotAwaitingApproval({ id, state }: Pick<Run, 'id' | 'state'>): string {
  if (state === 'expired') return `${id} expired: nobody approved it in time.`;
  if (state === 'stale') return `${id} is stale and cannot run any more.`;
  return `${id} is ${state}: there is nothing to decide.`;
}

export function formatAlreadyApproved(run: RunId): string {
  return `You approved ${run} already; it needs somebody else too.`;
}

export function formatSelfApprovalDenied(): string {
  return 'You asked for this run, so somebody else has to approve it.';
}

export function formatConfirmStopRequired(stops: number): string {
  return `This plan stops ${stops} running instance${stops === 1 ? '' : 's'}; approving it takes --confirm-stop ${stops}, in so many words.`;
}

/** What can be typed instead. */
export function buildApproveCommand(run: RunId, by: { readonly stops: number } | 'glass'): RichText {
  return by === 'glass'
    ? lxdCommand(`approve ${run} --break-glass "reason"`)
    : lxdCommand(`approve ${run} --confirm-stop ${by.stops}`);
}

export function formatClusterNotConfigured(cluster: string): string {
  return `Cluster ${cluster} is not configured any more.`;
}

export function formatReconfigureHint(): string {
  return 'Put the cluster back into clusters.yaml, and start Lockstep again.';
}
