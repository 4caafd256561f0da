/**
 * A wait that ended early is no reason to pause: LXD may have failed on the old rows just before they were corrected. It only reads, so
 * it is sent again.
 */
import type { PlanStage } from '../../domain/plan/step.ts';
import { verbOf } from '../../domain/plan/step-type.ts';
import type { Run } from '../../domain/run/run.ts';
import { type RunStep, stepsOf } from '../../domain/run/steps.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import type { RunContext } from '../run-context.ts';

/** One after each of the four writes of a patch, and two more. */
const MOST_WAITS = 6;

/** True when nothing but such waits is open in the stage; they are then marked to run again. */
export async function prepareWaitAgain({ again, journal }: RunContext, run: Run, stage: PlanStage): Promise<boolean> {
  const open = stepsOf(run).filter(({ id, record }) => id === stage.steps[0]?.id && record.state !== 'done');
  if (open.length === 0 || !open.every((step) => endedEarly(step) && step.record.attempts < MOST_WAITS)) return false;
  await journal.note([journal.entry('note', { code: 'wait-again', members: open.map(({ member }) => member) })]);
  for (const { key } of open) again.add(key);
  return true;
}

function endedEarly(step: RunStep): boolean {
  const { note } = step.record;
  const reason = verbOf(VERBS, step)?.endsEarly;
  return reason !== undefined && note?.code === 'answer' && note.values['reason'] === reason;
}
