/** Titles of the stages of a plan. Cards present each stage as a numbered step. */
import { type Plan, readProcedure } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { getMessages } from '../../procedures/index.ts';
import { formatDefaultStageTitle } from '../../procedures/shared/step-messages.ts';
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
