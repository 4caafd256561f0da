/**
 * Manual overrides: steps or a final state that a user marks as done although Lockstep did not observe them. A
 * significant override requires an approver, and the run then ends as `accepted` instead of `succeeded`.
 */
import type { MemberName, RunId } from '../common/ids.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import { getStepTraits } from '../plan/step-table.ts';
import { listOpenSteps, type Run, type StepRecord, type OperatorDecision } from './run.ts';

export interface ResumeRequest {
  readonly run: RunId;
  readonly verdict: 'retry' | 'done';
  /** The step ID, or null for every step that failed or has an unknown outcome. */
  readonly step: string | null;
  readonly member: MemberName | null;
  /** Display name of the user who made the decision. */
  readonly by: string;
  /**
   * Set if the user may override only steps that the run's final verification checks again. The engine enforces this
   * too, because a different step may be awaiting a decision by now.
   */
  readonly onlyLight?: true;
}

/** Returns the current records of the failed or unresolved steps that an operator decision applies to. */
export function listDecisionSteps(run: Pick<Run, 'steps'>, { step, member }: OperatorDecision): readonly StepRecord[] {
  return listOpenSteps(run).filter(
    (one) => (step === null || one.id === step) && (member === null || one.member === member),
  );
}

/** Whether the decision overrides a step that changes or protects something, or overrides the verification itself. */
export function requiresApprover(run: Pick<Run, 'steps' | 'plan'>, decision: OperatorDecision): boolean {
  if (decision.verdict !== 'done') return false;
  const targeted = listDecisionSteps(run, decision);
  return targeted.length === 0 || targeted.some((step) => isSignificantStep(run, step));
}

/**
 * Lists the steps that were marked as done manually and that verification does not check again, grouped by user. Empty
 * if Lockstep observed all of them itself.
 */
export function listManualOverrides(run: Pick<Run, 'steps' | 'plan'>): readonly RunEvent<'vouched'>[] {
  const overridden = run.steps.filter((step) => step.takenBy !== undefined && isSignificantStep(run, step));
  const people = [...new Set(overridden.flatMap(({ takenBy }) => takenBy ?? []))];
  return people.map((by) => {
    const steps = overridden.filter(({ takenBy }) => takenBy === by).map(({ id, member }) => ({ id, member }));
    return { code: 'vouched', by, steps };
  });
}

/**
 * A step is significant unless verification checks it again. All other steps either change something or guard the next
 * step.
 */
function isSignificantStep({ plan }: Pick<Run, 'plan'>, { id, member }: StepRecord): boolean {
  const planned = plan.stages.flatMap(({ steps }) => steps).find((step) => step.id === id && step.member === member);
  return planned === undefined || getStepTraits(planned.call.kind).isReverified !== true;
}
