/** What stands on the buttons of a run, and in what they ask before they do anything. */
import type { Plan } from '../../domain/plan/plan.ts';
import type { Run, StepRecord } from '../../domain/run/run.ts';
import { formatScheduledTime } from '../time.ts';

interface ConfirmDialog {
  readonly title: string;
  readonly text: string;
}

export function planAgainLabel(): string {
  return 'Draft the new plan';
}

export function approveConfirm({ id, strategy, cluster, plan, state }: Run): ConfirmDialog {
  if (state === 'paused') {
    return { title: `Approve ${id} again?`, text: `This allows the remaining steps of ${strategy} on ${cluster}.` };
  }
  const when = plan.startsAt === undefined ? 'at once' : `at ${formatScheduledTime(plan.startsAt)}`;
  return { title: `Approve ${id}?`, text: `It runs ${strategy} on ${cluster} ${when}.` };
}

/** The reason is typed there. */
export function breakGlassPrompt({ id, cluster, plan }: Pick<Run, 'id' | 'cluster' | 'plan'>): {
  readonly title: string;
  readonly label: string;
} {
  return {
    title: `Break the glass: ${id} on ${cluster}`,
    label: `Why ${formatBreakGlassAction(plan)}, and how you know that it is down`,
  };
}

function formatBreakGlassAction({ givenUp, takesOver }: Plan): string {
  return takesOver === undefined
    ? `${givenUp?.member ?? 'a member'} is given up`
    : `you take over from ${takesOver.map(({ installation }) => installation).join(', ')}`;
}

export function acceptConfirm({ id }: Pick<Run, 'id'>): ConfirmDialog {
  return { title: `Accept the end of ${id}?`, text: 'It was not verified, and does not count as a success.' };
}

export function acceptLabel(): string {
  return 'Accept as it is';
}

/** Of a run that is to start later. */
export function cancelLabel(): string {
  return 'Call it off';
}

export function cancelConfirm({ id }: Pick<Run, 'id'>): ConfirmDialog {
  return { title: `Call ${id} off?`, text: 'It ends here. Nothing of it was done yet.' };
}

export function abortLabel(isRunning: boolean): string {
  return isRunning ? 'Stop after this step' : 'Stop here';
}

export function abortConfirm({ id }: Pick<Run, 'id'>, isRunning: boolean): ConfirmDialog {
  const when = isRunning ? 'It stops after the step that is under way.' : 'It ends here.';
  return { title: `Stop ${id}?`, text: `${when} What is done stays done.` };
}

/** `stage`: from 1. `isAlone`: no other step waits for a verdict. */
export interface StepButton {
  readonly stage: number;
  readonly member: StepRecord['member'];
  readonly isAlone: boolean;
}

export function retryLabel({ stage, member, isAlone }: StepButton): string {
  return `Try step ${stage} again${isAlone ? '' : ` on ${member}`}`;
}

export function doneLabel({ stage, member, isAlone }: StepButton): string {
  return `Step ${stage} is done${isAlone ? '' : ` on ${member}`}`;
}

export function doneConfirm(): ConfirmDialog {
  return {
    title: 'Take it as done?',
    text: 'Only if you looked on the member yourself. It takes an approver who did not ask for the run.',
  };
}
