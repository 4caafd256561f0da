/** How far a run is, by the stages of its plan. */
import type { PlanStage } from '../plan/step.ts';
import type { Run, StepRecord, StepState } from './run.ts';

/** Index of the first stage that is not done; their number where all are. */
export function stageAt(run: Run): number {
  const open = run.plan.stages.findIndex((stage) => leastOf(recordsOfStage(run, stage)) !== 'done');
  return open === -1 ? run.plan.stages.length : open;
}

export function recordsOfStage(run: Run, stage: PlanStage): readonly StepRecord[] {
  const ids = new Set(stage.steps.map((step) => step.id));
  return run.steps.filter((step) => ids.has(step.id));
}

export const LEAST_FIRST = ['unknown', 'failed', 'started', 'pending', 'done'] as const;

export function leastOf(steps: readonly StepRecord[]): StepState {
  return LEAST_FIRST.find((state) => steps.some((step) => step.state === state)) ?? 'pending';
}
