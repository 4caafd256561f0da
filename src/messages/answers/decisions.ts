/** What is answered to somebody who approves or rejects a run. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';
import { momentWords } from '../spans.ts';
import { type Phrase, lxd } from '../../domain/common/rich-text.ts';

export function needsAnotherWords(run: RunId): string {
  return `Approved ${run}; it needs somebody else’s approval too.`;
}

/** `at`: ms; null where it starts now. */
export function startsWords(run: RunId, at: number | null): string {
  return `Approved ${run}; it starts${at === null ? '' : ` at ${momentWords(at)}`}.`;
}

export function reapprovedWords(run: RunId, { resumes }: { readonly resumes: boolean }): string {
  return `Approved ${run}; ${resumes ? 'it is checked again and resumed' : 'an operator can resume it now'}.`;
}

export function rejectedWords(run: RunId): string {
  return `Rejected ${run}.`;
}

/** Why nothing is to be decided about it. */
export function undecidableWords({ id, state }: Pick<Run, 'id' | 'state'>): string {
  if (state === 'expired') return `${id} expired: nobody approved it in time.`;
  if (state === 'stale') return `${id} is stale and cannot run any more.`;
  return `${id} is ${state}: there is nothing to decide.`;
}

export function approvedAlreadyWords(run: RunId): string {
  return `You approved ${run} already; it needs somebody else too.`;
}

export function ownRunWords(): string {
  return 'You asked for this run, so somebody else has to approve it.';
}

export function confirmStopWords(stops: number): string {
  return `This plan stops ${stops} running instance${stops === 1 ? '' : 's'}; approving it takes --confirm-stop ${stops}, in so many words.`;
}

/** What can be typed instead. */
export function approveWithWords(run: RunId, by: { readonly stops: number } | 'glass'): Phrase {
  return by === 'glass'
    ? lxd(`approve ${run} --break-glass "reason"`)
    : lxd(`approve ${run} --confirm-stop ${by.stops}`);
}

export function unconfiguredWords(cluster: string): string {
  return `Cluster ${cluster} is not configured any more.`;
}

export function configureAgainWords(): string {
  return 'Put the cluster back into clusters.yaml, and start Lockstep again.';
}
