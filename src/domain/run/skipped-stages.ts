/**
 * A stage with `ifRebootDue` runs only if a reboot is due on one of those members. The stages with the same members are
 * decided together, at the gate of the first.
 *
 * Invariant: once one of them is skipped, all are, and once one has begun a change, none is.
 */
import type { Plan } from '../plan/plan.ts';
import type { PlanStage } from '../plan/step.ts';
import type { Run } from './run.ts';
import { getStepKind, isSkipped, listStageRecords, mayHaveTakenEffect } from './steps.ts';

/** Whether a gate may still skip this stage, which is one of the run's remaining ones. */
export function maySkipStage(run: Run, stage: PlanStage): boolean {
  if (stage.ifRebootDue === undefined) return false;
  const same = run.plan.stages.filter((other) => covers(other, stage) && covers(stage, other));
  // A reading of the instances changes nothing, so the next gate may still find that no reboot is due.
  return !same
    .flatMap((each) => listStageRecords(run, each))
    .some((record) => getStepKind(record) !== 'record-instances' && mayHaveTakenEffect(record));
}

/** Lists the stages that are skipped together with this one, which includes those of each single member. */
export function listCoveredStages({ stages }: Plan, stage: PlanStage): readonly PlanStage[] {
  return stages.filter((other) => covers(stage, other));
}

function covers({ ifRebootDue: wide = [] }: PlanStage, { ifRebootDue: narrow }: PlanStage): boolean {
  return narrow?.every((member) => wide.includes(member)) === true;
}

/** Returns the plan as the run has executed it. */
export function withoutSkippedStages(run: Run): Plan {
  return { ...run.plan, stages: run.plan.stages.filter((stage) => !listStageRecords(run, stage).some(isSkipped)) };
}
