/** Titles of the stages of a plan, and notes on their commands. Cards present each stage as a numbered step. */
import { type Plan, readProcedure } from '../../domain/plan/plan.ts';
import type { PlanStage, PlanStep } from '../../domain/plan/step.ts';
import { getMessages } from '../../procedures/index.ts';
import { formatDefaultStageTitle } from '../../procedures/shared/step-messages.ts';
import { joinSentences } from '../../text/grammar.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export function formatStageTitle(plan: Pick<Plan, 'strategy' | 'operation'>, stage: PlanStage, pkg: Packaging): string {
  const procedure = readProcedure(plan);
  return (
    getMessages(procedure).stageTitle?.(procedure, stage, pkg) ?? formatDefaultStageTitle(plan.strategy, stage, pkg)
  );
}

/** Returns the title of the stage that contains the step, or the step ID if the plan has no such step. */
export function formatStepTitle(
  plan: Pick<Plan, 'strategy' | 'operation' | 'stages'>,
  id: string,
  pkg: Packaging,
): string {
  const stage = plan.stages.find(({ steps }) => steps.some((step) => step.id === id));
  return stage === undefined ? id : formatStageTitle(plan, stage, pkg);
}

/** Explains a step's command, or returns an empty string. `limitMs` is the time limit of the whole step. */
export function formatCommandNote(plan: Plan, step: PlanStep, limitMs: number): string {
  const procedure = readProcedure(plan);
  return joinSentences(
    getMessages(procedure).argumentNote?.(procedure, step) ?? null,
    limitMs > step.timeoutMs
      ? `The timeout limits only this call. Lockstep then checks on the step for up to ${Math.ceil(limitMs / 1000)} s.`
      : null,
  );
}
