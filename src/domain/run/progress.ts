/** The progress of a run through the stages of its plan. */
import type { PlanStage } from '../plan/step.ts';
import type { Run, StepRecord, StepState } from './run.ts';

/** Returns the index of the first unfinished stage, or the number of stages if all are done. */
export function getCurrentStageIndex(run: Run): number {
  const open = run.plan.stages.findIndex((stage) => getWorstStepState(listStageRecords(run, stage)) !== 'done');
  return open === -1 ? run.plan.stages.length : open;
}

export function listStageRecords(run: Run, stage: PlanStage): readonly StepRecord[] {
  const ids = new Set(stage.steps.map((step) => step.id));
  return run.steps.filter((step) => ids.has(step.id));
}

export const STEP_STATES_WORST_FIRST = ['unknown', 'failed', 'started', 'pending', 'done'] as const;

export function getWorstStepState(steps: readonly StepRecord[]): StepState {
  return STEP_STATES_WORST_FIRST.find((state) => steps.some((step) => step.state === state)) ?? 'pending';
}
