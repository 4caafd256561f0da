/** Labels of the buttons on a run card, and the text of their confirmation dialogs. */
import { requiresBreakGlass, type Plan, removesFailedJoin } from '../../domain/plan/plan.ts';
import type { Run, StepRecord } from '../../domain/run/run.ts';
import { clockTime } from '../../text/time.ts';
import { formatRequestCommand } from '../../domain/plan/operations/requests.ts';
import { richTextToString } from '../../domain/common/rich-text.ts';
import { coversLaterInstances } from '../../domain/plan/planned-instances.ts';
import { formatStoppedInstances, listStopConfirmations } from '../cards/plan.ts';
import { summarizePlan } from '../cards/plan-summary.ts';
import { formatRunAction } from '../cards/values.ts';
import { plural } from '../../text/grammar.ts';
import { declaresDead } from '../../domain/common/operation-names.ts';

interface ConfirmDialog {
  readonly title: string;
  readonly text: string;
}

export function planAgainLabel(): string {
  return 'Plan again';
}

export function approveLabel(plan: Plan): string {
  const count = `${coversLaterInstances(plan) ? 'about ' : ''}${plural(plan.instancesStopped, 'instance')}`;
  const stops = plan.instancesStopped === 0 ? '' : `, stop ${count}`;
  if (requiresBreakGlass(plan)) return `Break glass${stops}`;
  if (removesFailedJoin(plan)) return 'Approve removal';
  return `${declaresDead(plan.strategy) ? 'Confirm dead members' : 'Approve'}${stops}`;
}

export function approveConfirm({ id, cluster, plan, state, createdAt }: Run): ConfirmDialog {
  // Unlike an operation, a recovery has no command that says what it does.
  const [what, where, action] =
    plan.operation === undefined
      ? [
          `the plan to ${formatRunAction({ plan }, 'base')}`,
          ` on ${cluster}`,
          ` ${richTextToString(summarizePlan(plan)[0]?.[1] ?? '')}`,
        ]
      : [`"${formatRequestCommand(cluster, plan.operation)}"`, '', ''];
  const stops = listStopConfirmations(plan).length === 0 ? '' : ` It stops ${formatStoppedInstances(plan)}.`;
  if (state === 'paused') {
    return {
      title: `Approve run ${id} again?`,
      text: `This allows the remaining steps of ${what} to run${where}.${stops}`,
    };
  }
  const when = plan.startsAt === undefined ? 'immediately' : `at ${clockTime(plan.startsAt, createdAt)}`;
  return { title: `Approve run ${id}?`, text: `This runs ${what}${where} ${when}.${stops}${action}` };
}

/** Returns the text of the form in which an approver enters the break-glass reason. */
export function breakGlassPrompt({ id, cluster, plan }: Pick<Run, 'id' | 'cluster' | 'plan'>): {
  readonly title: string;
  readonly label: string;
} {
  return {
    title: `Break-glass: ${id} on ${cluster}`,
    label: `Why ${formatBreakGlassAction(plan)}? How do you know it is down?`,
  };
}

/** Returns the text of the form in which an approver types the dead members. Discord allows 45 characters in a label. */
export function confirmDeadPrompt({ id, plan }: Pick<Run, 'id' | 'plan'>): {
  readonly title: string;
  readonly label: string;
} {
  const label = removesFailedJoin(plan)
    ? 'Name of the member to remove'
    : 'Names of the dead members (cannot be undone)';
  return { title: `Approve run ${id}`, label };
}

function formatBreakGlassAction({ givenUp, takesOver }: Plan): string {
  return takesOver === undefined
    ? `exclude ${givenUp?.member ?? 'a member'}`
    : `take over from ${takesOver.map(({ installation }) => installation).join(', ')}`;
}

export function acceptConfirm({ id }: Pick<Run, 'id'>): ConfirmDialog {
  return {
    title: `Mark run ${id} as complete?`,
    text: 'The result was not verified, so the run will not count as a success.',
  };
}

export function resumeLabel(): string {
  return 'Resume';
}

export function acceptLabel(): string {
  return 'Mark as complete';
}

/** Returns the label of the button that cancels a scheduled run. */
export function cancelLabel(): string {
  return 'Cancel run';
}

export function cancelConfirm({ id }: Pick<Run, 'id'>): ConfirmDialog {
  return { title: `Cancel run ${id}?`, text: 'The scheduled run will not start. None of its steps have run.' };
}

export function abortLabel(isRunning: boolean): string {
  return isRunning ? 'Abort after this step' : 'Abort';
}

export function abortConfirm({ id }: Pick<Run, 'id'>, isRunning: boolean): ConfirmDialog {
  const when = isRunning ? 'The run stops after the current step.' : 'The run ends now.';
  return { title: `Abort run ${id}?`, text: `${when} Completed steps are not undone.` };
}

/**
 * The step that a button acts on. `stage` counts from 1. `isAlone` is true if no other step needs an operator decision.
 */
export interface StepButton {
  readonly stage: number;
  readonly member: StepRecord['member'];
  readonly isAlone: boolean;
}

export function retryLabel({ stage, member, isAlone }: StepButton): string {
  return isAlone ? 'Retry step' : `Retry step ${stage} on ${member}`;
}

export function doneLabel({ stage, member, isAlone }: StepButton): string {
  return isAlone ? 'Mark as done' : `Mark step ${stage} as done on ${member}`;
}

export function doneConfirm(): ConfirmDialog {
  return {
    title: 'Mark this step as done?',
    text: 'Confirm only if you have checked the result on the member yourself. This requires an approver other than the requester.',
  };
}
