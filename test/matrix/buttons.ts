/** Which button a careful person presses on a paused run. They look at the member before they say that a step is done. */
import type { StepKind } from '../../src/domain/plan/step.ts';
import { listOpenSteps, type Run, type StepRecord } from '../../src/domain/run/run.ts';
import type { Answer } from './cases.ts';
import type { MemberSight, Sight } from './ground.ts';

/** What can be seen from outside to be done. Of the others one would have to know what was sent. */
const SEEN_DONE: Readonly<Partial<Record<StepKind, (member: MemberSight) => boolean>>> = {
  start: ({ runs }) => runs,
  'await-ready': ({ serves }) => serves,
  'await-patch-consumed': ({ hasPatch }) => !hasPatch,
  'remove-patch': ({ hasPatch }) => !hasPatch,
  'hold-refreshes': ({ held }) => held,
};

/** The label as the card has it. */
export function buttonFor(run: Run, answer: Answer, sight: Sight): string {
  if (answer === 'abort') return STOP;
  const open = listOpenSteps(run);
  const done = answer === 'done' ? open.find((step) => isSeenDone(run, step, sight)) : undefined;
  if (done !== undefined) return `Step ${numberOf(run, done)} is done${whereOf(run, done)}`;
  const [first] = open;
  return first === undefined ? 'Go on' : `Try step ${numberOf(run, first)} again${whereOf(run, first)}`;
}

export const STOP = 'Stop here';

/** Of a button that takes a step as done. */
export function isWord(label: string): boolean {
  return label.includes(' is done');
}

function numberOf({ plan }: Run, { id }: StepRecord): number {
  return plan.stages.findIndex(({ steps }) => steps.some((step) => step.id === id)) + 1;
}

/** A member is named where several wait. */
function whereOf(run: Run, { member }: StepRecord): string {
  return listOpenSteps(run).length === 1 ? '' : ` on ${member}`;
}

function isSeenDone(run: Run, { id, member }: StepRecord, { members }: Sight): boolean {
  const step = run.plan.stages.flatMap(({ steps }) => steps).find((one) => one.id === id && one.member === member);
  const seen = members.find(({ name }) => name === member);
  if (step === undefined || seen === undefined) return false;
  return SEEN_DONE[step.call.kind]?.(seen) ?? false;
}
