/**
 * What a person's word stands for in a run: steps and an end that Lockstep did not see itself. Owns which of them weigh so much that the
 * word has to be an approver's, and that the run is then no success.
 */
import { openSteps, type Run, type StepRecord, type VerdictQuestion } from './run.ts';
import type { RunSays } from '../message-params/run.ts';
import { verbOf, type Verbs } from '../plan/step-type.ts';

/** The steps that the verdict is about, as they stand. */
export function stepsMeant(run: Pick<Run, 'steps'>, { step, member }: VerdictQuestion): readonly StepRecord[] {
  return openSteps(run).filter(
    (one) => (step === null || one.id === step) && (member === null || one.member === member),
  );
}

/** Whether the word would stand for a step that changes or protects something, or for the verification itself. */
export function weighs(verbs: Verbs, run: Pick<Run, 'steps' | 'plan'>, question: VerdictQuestion): boolean {
  if (question.verdict !== 'done') return false;
  const meant = stepsMeant(run, question);
  return meant.length === 0 || meant.some((step) => isWeighty(verbs, run, step));
}

/** What counts as done on somebody's word alone, by who said so; empty where Lockstep saw all that counts. */
export function vouchedFor(verbs: Verbs, run: Pick<Run, 'steps' | 'plan'>): readonly RunSays<'vouched'>[] {
  const taken = run.steps.filter((step) => step.takenBy !== undefined && isWeighty(verbs, run, step));
  const people = [...new Set(taken.flatMap(({ takenBy }) => takenBy ?? []))];
  return people.map((by) => {
    const steps = taken.filter(({ takenBy }) => takenBy === by).map(({ id, member }) => ({ id, member }));
    return { code: 'vouched', by, steps };
  });
}

/** What the verification does not ask for again changes something, or keeps the next step from doing harm. */
function isWeighty(verbs: Verbs, { plan }: Pick<Run, 'plan'>, { id, member }: StepRecord): boolean {
  const planned = plan.stages.flatMap(({ steps }) => steps).find((step) => step.id === id && step.member === member);
  return planned === undefined || verbOf(verbs, planned)?.isAskedAgain !== true;
}
