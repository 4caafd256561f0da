/**
 * Chooses the button that a careful operator would click on a paused run. The operator checks the member before marking
 * a step as done.
 */
import type { StepKind } from '../../../src/domain/plan/step-kinds.ts';
import { listOpenSteps, type Run, type StepRecord } from '../../../src/domain/run/run.ts';
import { abortLabel, doneLabel, retryLabel, type StepButton } from '../../../src/messages/answers/buttons.ts';
import type { ObservedMember, ObservedCluster } from './backend.ts';
import type { PauseDecision } from './cases.ts';

/** Step types whose effect can be seen on the member. Checking the others would require knowing what was sent. */
const DONE_CHECKS: Readonly<Partial<Record<StepKind, (member: ObservedMember) => boolean>>> = {
  start: ({ runs }) => runs,
  'await-ready': ({ serves }) => serves,
  'await-patch-consumed': ({ hasPatch }) => !hasPatch,
  'remove-patch': ({ hasPatch }) => !hasPatch,
  'hold-refreshes': ({ held }) => held,
};

/** Returns the button's label as it appears on the card. */
export function chooseButton(run: Run, decision: PauseDecision, cluster: ObservedCluster): string {
  if (decision === 'abort') return ABORT;
  const open = listOpenSteps(run);
  const done = decision === 'done' ? open.find((step) => isVisiblyDone(run, step, cluster)) : undefined;
  if (done !== undefined) return doneLabel(toStepButton(run, done));
  const [first] = open;
  return first === undefined ? 'Resume' : retryLabel(toStepButton(run, first));
}

export const ABORT = abortLabel(false);

/** Returns true if the button marks a step as done. */
export function isManualOverride(label: string): boolean {
  return label.includes(' as done');
}

function toStepButton(run: Run, { id, member }: StepRecord): StepButton {
  const stage = run.plan.stages.findIndex(({ steps }) => steps.some((step) => step.id === id)) + 1;
  return { stage, member, isAlone: listOpenSteps(run).length === 1 };
}

function isVisiblyDone(run: Run, { id, member }: StepRecord, { members }: ObservedCluster): boolean {
  const step = run.plan.stages.flatMap(({ steps }) => steps).find((one) => one.id === id && one.member === member);
  const observed = members.find(({ name }) => name === member);
  if (step === undefined || observed === undefined) return false;
  return DONE_CHECKS[step.call.kind]?.(observed) ?? false;
}
