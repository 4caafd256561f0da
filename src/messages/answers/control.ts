/** What is answered to somebody who aborts a run, resumes it, waits for it, or asks for another beside it. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterName, RunId } from '../../domain/common/ids.ts';
import { type RichText, lxdCommand, richText } from '../../domain/common/rich-text.ts';
import type { Run, StepRecord } from '../../domain/run/run.ts';
import { formatScheduledTime } from '../time.ts';

type RunIdAndState = Pick<Run, 'id' | 'state'>;

export function formatRunAlreadyEnded({ id, state }: RunIdAndState): string {
  return `${id} is ${state} already.`;
}

export function formatRunNotPaused({ id, state }: RunIdAndState): string {
  return `${id} is ${state}; only a paused run can be resumed.`;
}

/** `open`: the steps that do wait for a verdict. */
export function formatStepNeedsNoDecision(run: RunId, open: readonly Pick<StepRecord, 'id' | 'member'>[]): string {
  if (open.length === 0)
    return `No step of ${run} waits for a verdict; "retry" goes on with those that have not begun.`;
  return `${run} has no such open step. Open: ${open.map(({ id, member }) => `${id}@${member}`).join(', ')}.`;
}

export function formatStoppedWaiting(run: RunId): string {
  return `Not waiting any longer; ${run} goes on.`;
}

/** What a run does that is in the way. `appointed`: it is approved, and starts later. */
export type BlockingRunState = 'waits' | 'works' | 'paused' | 'appointed';

/** A cluster takes one run at a time. */
export function formatRunAlreadyActive(
  cluster: ClusterName,
  blockingRun: Run,
  blockingState: BlockingRunState,
): string {
  const status = {
    waits: 'waits for approval',
    works: 'is at work',
    paused: 'is paused',
    appointed: `is approved for ${formatScheduledTime(blockingRun.plan.startsAt ?? 0)}`,
  }[blockingState];
  return `${blockingRun.id}, which ${blockingRun.requesterDescribedAs} asked for, ${status}; ${cluster} takes one run at a time.`;
}

/** What can be typed about it. */
export function formatBlockingRunCommands(run: RunId, blockingState: BlockingRunState): RichText {
  return {
    waits: richText`${lxdCommand(`approve ${run}`)}, or ${lxdCommand(`reject ${run}`)}`,
    works: richText`${lxdCommand(`wait ${run}`)}, or ${lxdCommand(`abort ${run}`)}`,
    paused: richText`${lxdCommand(`resume ${run} retry`)}, or ${lxdCommand(`abort ${run}`)}`,
    appointed: richText`${lxdCommand(`abort ${run}`)}, which calls it off`,
  }[blockingState];
}

/** `rows-are-true`: it wrote what each LXD has. */
export type RollbackBlocker = 'other-cluster' | 'not-over' | 'rows-are-true' | 'no-patch';

export function formatRollbackBlocker({ id, state }: Pick<Run, 'id' | 'state'>, reason: RollbackBlocker): string {
  switch (reason) {
    case 'other-cluster':
      return `${id} is a run on another cluster.`;
    case 'not-over':
      return `${id} is ${state}: only a run that succeeded, was accepted or aborted can be undone.`;
    case 'rows-are-true':
      return `After ${id} the rows record what each LXD has. Writing the old numbers back would block the cluster again.`;
    case 'no-patch':
      return `${id} wrote no patch. To go to another version: --strategy planned-downgrade or align-revision, with --to.`;
    default:
      return assertNever(reason);
  }
}

export function formatOfRequiresRollback(): string {
  return '--of names the run to undo and goes with --strategy rollback.';
}
