/** Why a run can't be undone. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Run } from '../../domain/run/run.ts';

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
