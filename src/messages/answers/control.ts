/** Replies to `abort`, `resume` and `wait`, and reasons why a new run or a rollback is refused. */
import { toDisplayName } from '../../domain/common/person.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterName, RunId } from '../../domain/common/ids.ts';
import { type RichText, lxdCommand, richText } from '../../domain/common/rich-text.ts';
import type { Run, StepRecord } from '../../domain/run/run.ts';
import { clockTime } from '../../text/time.ts';

/** `open` lists the steps that need an operator decision. */
export function formatStepNeedsNoDecision(run: RunId, open: readonly Pick<StepRecord, 'id' | 'member'>[]): string {
  if (open.length === 0)
    return `No step of run ${run} needs a decision. Use "retry" to continue with the steps that have not started.`;
  return `That step of run ${run} does not need a decision. Steps that do: ${open.map(({ id, member }) => `${id}@${member}`).join(', ')}.`;
}

/** The state of the run that blocks a new one. `appointed` means approved and scheduled to start later. */
export type BlockingRunState = 'waits' | 'works' | 'paused' | 'appointed';

/** Explains that a new run is blocked, because a cluster allows only one run at a time. */
export function formatRunAlreadyActive(
  cluster: ClusterName,
  blockingRun: Run,
  blockingState: BlockingRunState,
): string {
  const status = {
    waits: 'is awaiting approval',
    works: 'is in progress',
    paused: 'is paused',
    appointed: `is scheduled for ${clockTime(blockingRun.plan.startsAt ?? 0, blockingRun.createdAt)}`,
  }[blockingState];
  const limit =
    blockingState === 'appointed'
      ? 'only one scheduled run at a time, and no second upgrade. Other work can start now, and a reboot or a host update can be scheduled after an upgrade'
      : 'only one run at a time';
  return `Run ${blockingRun.id}, requested by ${toDisplayName(blockingRun.requesterDescribedAs)}, ${status}. Cluster ${cluster} allows ${limit}.`;
}

/** Suggests the commands that continue or end the blocking run. */
export function formatBlockingRunCommands(run: RunId, blockingState: BlockingRunState): RichText {
  return {
    waits: richText`${lxdCommand(`runs ${run}`)} shows the plan and who can approve it. To withdraw it: ${lxdCommand(`reject ${run}`)}`,
    works: richText`${lxdCommand(`wait ${run}`)} or ${lxdCommand(`abort ${run}`)}`,
    paused: richText`${lxdCommand(`resume ${run} retry`)} or ${lxdCommand(`abort ${run}`)}`,
    appointed: richText`${lxdCommand(`abort ${run}`)} to cancel the scheduled run`,
  }[blockingState];
}

/** `rows-are-true` means that the run recorded the API extension count that each member's LXD really has. */
export type RollbackBlocker =
  | 'other-cluster'
  | 'not-over'
  | 'rows-are-true'
  | 'no-patch'
  | 'upgrade'
  | 'schema-raised'
  | 'no-previous-version';

export function formatRollbackBlocker({ id, state }: Pick<Run, 'id' | 'state'>, reason: RollbackBlocker): string {
  switch (reason) {
    case 'other-cluster':
      return `Run ${id} belongs to another cluster.`;
    case 'not-over':
      return `The state of run ${id} is "${state}". Only a run that succeeded, was marked as complete or was aborted can be rolled back.`;
    case 'rows-are-true':
      return `Since run ${id}, the cluster database records the correct API extension count for each member. Restoring the old counts would block the cluster again.`;
    case 'upgrade':
      return `Run ${id} was planned with "upgrade". To roll it back, use that command with the previous version.`;
    case 'schema-raised':
      return `Run ${id} upgraded the database schema, so the previous version can no longer open the cluster database.`;
    case 'no-previous-version':
      return `When run ${id} was planned, no previous version was available to roll back to.`;
    case 'no-patch':
      return `Run ${id} did not write a database patch, so there is no patch to roll back. To change the LXD version, use the upgrade command with --to.`;
    default:
      return assertNever(reason);
  }
}

export function formatOfRequiresRollback(): string {
  return '--of selects the run to roll back and requires --strategy rollback.';
}
