/** What the engine and the commands both need to know about admitting a run to `running`. The check itself is `src/engine/admission/admit.ts`. */
import type { RunId } from '../common/ids.ts';
import { changesMember, type Verbs } from '../plan/step-type.ts';
import type { CountSays } from '../message-params/access.ts';
import type { RunSays } from '../message-params/run.ts';
import type { Run } from './run.ts';
import { stepsOf } from './steps.ts';

/**
 * Which approvals count:
 * - `start`: those of the plan. One that rests on a chat group must be recent, or confirmed by the chat platform now.
 * - `all`: those of the plan and any given since. If the chat platform is unavailable, the recorded groups apply.
 * - `renewed`: only those given since the run was last admitted, and not expired.
 */
export type ApprovalScope = 'start' | 'all' | 'renewed';

export interface ApprovalStatus {
  /** Null if enough approvals count. */
  readonly shortfall: CountSays | null;
  /** A break-glass approval counts, so the change window does not apply. */
  readonly isBreakGlass: boolean;
}

/** The store's key for the deadline of the lease under which the run was admitted, in ms. `0` means that it has no lease. */
export function leaseKey(run: RunId): string {
  return `run-held-until:${run}`;
}

/** Whether a step that changes a member was sent, whatever its outcome. */
export function hasSentChange(verbs: Verbs, run: Run): boolean {
  return stepsOf(run).some((step) => changesMember(verbs, step) && step.record.attempts > 0);
}

/** Set if the run is paused and cannot continue without another approval. */
export function findApprovalRequest(run: Pick<Run, 'state' | 'explanation'>): RunSays<'approve-again'> | undefined {
  return run.state === 'paused' ? run.explanation?.find((says) => says.code === 'approve-again') : undefined;
}

/** The parts of a pause's explanation that the next attempt to resume replaces. */
const REPLACED: ReadonlySet<RunSays['code']> = new Set([
  'not-resumed',
  'others-kept-out',
  'needs-approval',
  'ready-to-resume',
  'approve-again',
  'abort-and-plan',
  'decide',
  'way-text',
]);

/** Why the run paused, without the outcome of attempts to resume it and without the next step. */
export function pauseReasons({ explanation }: Pick<Run, 'explanation'>): readonly RunSays[] {
  return (explanation ?? []).filter(({ code }) => !REPLACED.has(code));
}
