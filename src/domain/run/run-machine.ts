/**
 * State machines for runs and steps. Every state change is validated against these two tables.
 *
 * - `failed` is final and means that Lockstep stopped before it changed any member. After the first change, a run
 * pauses instead, because an operator has to decide.
 * - A run that is recovered after a crash goes from `running` to `running`.
 * - `accepted` is the final state of a run with a manual override. Only results that Lockstep observed count as
 * success, so `paused` never leads directly to `succeeded`.
 * - A run that has changed nothing and fails the pre-start admission check ends as `stale`.
 * - A scheduled run goes from `approved` to `approved` to record whether it would start.
 * - A refused resume goes from `paused` to `paused` and records the reason.
 * - The cleanup after the abort of a paused run goes from `aborted` to `aborted` and records what it could not remove.
 * - `rolled-back` is set when another run finishes undoing this one.
 */
import { err, ok, type Result } from '../common/result.ts';
import { RUN_STATES, type RunState, type StepState } from './run.ts';

export const RUN_TRANSITIONS: Readonly<Record<RunState, readonly RunState[]>> = {
  drafted: ['awaiting-approval'],
  'awaiting-approval': ['approved', 'rejected', 'expired', 'aborted', 'stale'],
  approved: ['approved', 'running', 'stale', 'expired', 'aborted'],
  running: ['running', 'paused', 'succeeded', 'accepted', 'failed', 'aborted', 'stale'],
  paused: ['running', 'paused', 'accepted', 'aborted', 'stale'],
  succeeded: ['rolled-back'],
  accepted: ['rolled-back'],
  failed: [],
  'rolled-back': [],
  aborted: ['aborted', 'rolled-back'],
  rejected: [],
  expired: [],
  superseded: [],
  stale: [],
};

/**
 * A `done` step restarts only if a check shows that it had no effect, for example when the patch file is gone but the
 * nodes table is unchanged.
 */
export const STEP_TRANSITIONS: Readonly<Record<StepState, readonly StepState[]>> = {
  pending: ['started'],
  started: ['started', 'done', 'failed', 'unknown'],
  unknown: ['started', 'done', 'failed', 'unknown'],
  failed: ['started', 'done'],
  done: ['started'],
};

export interface IllegalTransition {
  readonly from: string;
  readonly to: string;
}

export function transitionRun(from: RunState, to: RunState): Result<RunState, IllegalTransition> {
  return RUN_TRANSITIONS[from].includes(to) ? ok(to) : err({ from, to });
}

export function transitionStep(from: StepState, to: StepState): Result<StepState, IllegalTransition> {
  return STEP_TRANSITIONS[from].includes(to) ? ok(to) : err({ from, to });
}

/** Lists the states that can transition to `to`. */
export function listPredecessorStates(to: RunState): readonly RunState[] {
  return RUN_STATES.filter((from) => RUN_TRANSITIONS[from].includes(to));
}
