/**
 * Types and helpers for run admission (the transition to `running`) that the engine and the commands share. The check
 * itself is in `src/engine/admission/admit.ts`.
 */
import { declaresDead } from '../common/operation-names.ts';
import { changesMember } from '../plan/step-table.ts';
import type { ApprovalCountParams } from '../timeline/access-params.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import { isReplanRefused, type Run, type RunState } from './run.ts';
import { listRunSteps, mayHaveRun } from './steps.ts';

/**
 * Which approvals count:
 * - `start`: the plan's approvals. An approval based on a chat group must be recent, or be confirmed by the platform
 * now.
 * - `all`: the plan's approvals and any later ones. If the chat platform is unavailable, the recorded groups apply.
 * - `renewed`: only unexpired approvals given since the run was last admitted.
 */
export type ApprovalScope = 'start' | 'all' | 'renewed';

export interface ApprovalStatus {
  /** Null if the run has enough valid approvals. */
  readonly shortfall: ApprovalCountParams | null;
  /** The run has a valid break-glass approval, so the maintenance window does not apply. */
  readonly isBreakGlass: boolean;
}

/** Whether a step that changes a member may have run, whatever its outcome. */
export function hasSentChange(run: Run): boolean {
  return listRunSteps(run).some((step) => changesMember(step) && mayHaveRun(step.record));
}

/** Returns the approval request of a paused run that cannot continue without another approval. */
export function findApprovalRequest(run: Pick<Run, 'state' | 'explanation'>): RunEvent<'approve-again'> | undefined {
  return run.state === 'paused' ? run.explanation?.find((event) => event.code === 'approve-again') : undefined;
}

/** Whether a retry can continue the paused run. If not, its explanation says what to do instead. */
export function canRetry({ explanation }: Pick<Run, 'explanation'>): boolean {
  const codes = (explanation ?? []).map(({ code }) => code);
  return codes.at(-1) !== 'explain' && !codes.includes('abort-and-plan');
}

/** Run states in which nothing was changed and the cluster still needs the run. */
export const REPLANNABLE_STATES: ReadonlySet<RunState> = new Set(['stale', 'expired', 'failed']);

/** Whether a button can repeat the run's request. */
export function canPlanAgain(run: Run): boolean {
  if (!REPLANNABLE_STATES.has(run.state) || isReplanRefused(run)) return false;
  // Scheduled work whose time has passed needs a new time, which only a command can give.
  if ((run.endedAt ?? 0) >= (run.plan.startsAt ?? Infinity)) return false;
  // A plan that gives members up is made only on a typed request.
  return !declaresDead(run.strategy);
}

/** Parts of a paused run's explanation that each resume attempt replaces. */
const REPLACED_ON_RESUME: ReadonlySet<RunEvent['code']> = new Set([
  'not-resumed',
  'others-kept-out',
  'needs-approval',
  'ready-to-resume',
  'approve-again',
  'abort-and-plan',
  'decide',
  'explain',
  'way-text',
]);

/** Returns why the run paused, omitting the results of resume attempts and the suggested next step. */
export function listPauseReasons({ explanation }: Pick<Run, 'explanation'>): readonly RunEvent[] {
  return (explanation ?? []).filter(({ code }) => !REPLACED_ON_RESUME.has(code));
}
