/** What Lockstep knows about a step type. Its code is in the file of the same name in `../member/steps`. */
import type { StepParams } from '../../domain/enums/step-kinds.ts';
import type { StepTraits } from '../../domain/plan/step-type.ts';
import type { CallArguments } from '../call.ts';

export interface StepType<Params extends StepParams = StepParams> extends StepTraits<Params> {
  /**
   * Builds the arguments for the step's file in `../member/steps`. The same params must always give the same arguments,
   * because the approval is bound to them. Throws on params that no planner should produce.
   */
  buildArguments(params: Params): CallArguments;
  /**
   * A successful postcondition check can be trusted before the step's timeout expires, because the rest of the step
   * changes nothing. Never set this on stop steps: a late stop could kill a daemon that a later stage has started.
   */
  readonly trustsEarlyCheck?: true;
  /**
   * Sending the step again joins the work of the first attempt, so a `not-done` check result can be acted on without
   * waiting for the timeout.
   */
  readonly joinsPreviousAttempt?: true;
  /**
   * Set if the step's work outlasts its call, which then reports `waiting`. The engine repeats the postcondition check
   * for up to this many seconds, even while the member is unreachable. The check may also report that the step failed.
   */
  pollLimitS?(params: Params): number;
  /** The host is down during the step, so its lock cannot be renewed until the step has ended. */
  readonly interruptsHost?: true;
  /** The files that the step leaves on a member contain the run ID, so they prove that this run executed the step. */
  readonly leavesRunArtifacts?: true;
  /** The step is sent even if another installation has locked the member in the meantime. */
  readonly bypassesLock?: true;
  /**
   * The cause of a failure may be temporary. The run pauses for an operator instead of failing, and its approval stays
   * valid.
   */
  readonly mayFailTransiently?: true;
  /**
   * The `reason` that this waiting step reports when it gives up early on evidence that may be misleading. The engine
   * may then repeat the wait.
   */
  readonly earlyExitReason?: string;
}
