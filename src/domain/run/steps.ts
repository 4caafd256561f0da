/** The steps of a run, each as it was planned and as it stands. */
import type { PlanStage, PlanStep } from '../plan/step.ts';
import type { Run, StepRecord } from './run.ts';

/** As of the run that it was taken from: a commit returns another. */
export interface RunStep extends PlanStep {
  /** `id@member`, unique in a run. */
  readonly key: string;
  readonly stage: PlanStage;
  readonly record: StepRecord;
}

/** In the order of the plan. */
export function stepsOf(run: Run): readonly RunStep[] {
  const records = new Map(run.steps.map((record) => [keyOf(record), record]));
  return run.plan.stages.flatMap((stage) =>
    stage.steps.map((step) => {
      const key = keyOf(step);
      const record = records.get(key);
      if (record === undefined) throw new Error(`run ${run.id} has no record of ${key}`);
      return { ...step, key, stage, record };
    }),
  );
}

function keyOf({ id, member }: Pick<PlanStep, 'id' | 'member'>): string {
  return `${id}@${member}`;
}

/** A step without its record, which each commit outdates: that is asked of the run which the commit returned. */
export type Step = Omit<RunStep, 'record'>;

export function recordOf(run: Run, step: Step): StepRecord {
  const found = run.steps.find(({ id, member }) => id === step.id && member === step.member);
  if (found === undefined) throw new Error(`run ${run.id} has no record of ${step.key}`);
  return found;
}
