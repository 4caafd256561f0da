/** Repeats a wait that ended early. */
import type { PlanStage } from '../../domain/plan/step.ts';
import { findStepType } from '../../domain/plan/step-type.ts';
import type { Run } from '../../domain/run/run.ts';
import { type RunStep, listRunSteps } from '../../domain/run/steps.ts';
import { STEP_TYPES } from '../../lxd/steps/index.ts';
import type { RunContext } from '../run-context.ts';

/** One wait after each of the four patch writes, plus two more. */
const MAX_WAITS = 6;

/** If the only unfinished steps in the stage are waits that ended early, marks them to be repeated and returns true. */
export async function prepareWaitRetry(
  { stepsToRepeat, journal }: RunContext,
  run: Run,
  stage: PlanStage,
): Promise<boolean> {
  const open = listRunSteps(run).filter(({ id, record }) => id === stage.steps[0]?.id && record.state !== 'done');
  if (open.length === 0 || !open.every((step) => endedEarly(step) && step.record.attempts < MAX_WAITS)) return false;
  await journal.note([journal.entry('note', { code: 'wait-again', members: open.map(({ member }) => member) })]);
  for (const { key } of open) stepsToRepeat.add(key);
  return true;
}

function endedEarly(step: RunStep): boolean {
  const { note } = step.record;
  const reason = findStepType(STEP_TYPES, step)?.earlyExitReason;
  return reason !== undefined && note?.code === 'answer' && note.values['reason'] === reason;
}
