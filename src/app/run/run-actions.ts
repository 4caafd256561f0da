/** The buttons that a run shows in its current state, and the action behind each token. */
import type { Action, InputPrompt } from '../../chat/message.ts';
import { buildReplanCommand } from '../../messages/cards/values.ts';
import { requiresBreakGlass } from '../../domain/plan/plan.ts';
import { listPlannedInstances } from '../../domain/plan/planned-instances.ts';
import { canPlanAgain, canRetry, findApprovalRequest } from '../../domain/run/admission.ts';
import { findRebootLeft } from '../../domain/run/host-results.ts';
import {
  isScheduled,
  isEnded,
  isPending,
  listOpenSteps,
  acceptsDecision,
  type Run,
  type StepRecord,
} from '../../domain/run/run.ts';
import {
  acceptConfirm,
  acceptLabel,
  approveConfirm,
  approveLabel,
  breakGlassPrompt,
  cancelConfirm,
  cancelLabel,
  confirmDeadPrompt,
  doneConfirm,
  doneLabel,
  planAgainLabel,
  resumeLabel,
  retryLabel,
  abortConfirm,
  abortLabel,
} from '../../messages/answers/buttons.ts';
import { listStopConfirmations } from '../../messages/cards/plan.ts';
import { formatRebootCommand } from '../../messages/runs/updated-hosts.ts';
import { buildCommandActions, type CommandButton } from '../button-tokens/command-button.ts';
import { deriveActionToken, type ButtonAction } from '../button-tokens/action-token.ts';
import { declaresDead } from '../../domain/common/operation-names.ts';

interface RunButton extends Omit<Action, 'token'> {
  readonly meaning: ButtonAction;
}

export function buildRunActions(key: string, run: Run): readonly Action[] {
  const buttons = listButtons(run).map(({ meaning, ...action }) => ({
    ...action,
    token: deriveActionToken(key, meaning),
  }));
  const explain = { label: 'Explain', line: `explain ${run.cluster}`, style: 'primary' } as const;
  const first = buildCommandActions(
    key,
    run.explanation?.at(-1)?.code === 'explain' ? [explain] : listRebootButtons(run),
  );
  return [...first, ...buttons, ...buildCommandActions(key, infoButtons(run))];
}

function listRebootButtons(run: Run): readonly CommandButton[] {
  const left = findRebootLeft(run);
  if (left === undefined || left.scheduled !== undefined) return [];
  const label = left.hasWindow ? 'Schedule reboot' : 'Plan reboot';
  return [{ label, line: formatRebootCommand(left), style: 'primary' }];
}

/** Returns the read-only buttons of a run's card, which open its details, its timeline or the cluster status. */
function infoButtons({ id, cluster, state, plan, incident }: Run): readonly CommandButton[] {
  const details = { label: 'Details', line: `runs ${id}` };
  // The owners of instances look them up there, also while all goes well.
  const forOwners = listPlannedInstances(plan) === null ? [] : [details];
  if (state === 'approved' || state === 'running') return forOwners;
  // The incident's report covers a repair.
  const report = incident === null ? [{ label: 'Report', line: `timeline ${id} --format html` }] : [];
  if (state === 'succeeded' || state === 'rolled-back')
    return [...report, { label: 'Timeline', line: `timeline ${id}` }, ...forOwners];
  return isEnded(state) && state !== 'expired'
    ? [{ label: 'Check status', line: `status ${cluster}` }, details]
    : [details];
}

/** Returns the token's action if it belongs to a button that the run currently shows. */
export function findButtonAction(key: string, run: Run, token: string): ButtonAction | undefined {
  return listButtons(run).find(({ meaning }) => deriveActionToken(key, meaning) === token)?.meaning;
}

function listButtons(run: Run): readonly RunButton[] {
  if (isPending(run)) return approvalButtons(run);
  if (run.state === 'approved' || run.state === 'running') {
    return run.abortRequestedBy === null ? [abortButton(run)] : [];
  }
  if (canPlanAgain(run)) return [planAgainButton(run)];
  if (run.state !== 'paused') return [];
  if (findApprovalRequest(run) !== undefined) return [reapprovalButton(run), abortButton(run)];
  if (!canRetry(run)) return [abortButton(run)];
  const open = listOpenSteps(run);
  const resumeButtons =
    open.length === 0 ? [resumeButton(run), ...acceptButtons(run)] : open.flatMap((step) => stepButtons(run, step));
  return [...resumeButtons, abortButton(run)];
}

function planAgainButton(run: Run): RunButton {
  return {
    label: planAgainLabel(),
    style: 'primary',
    confirm: null,
    meaning: runAction(run, 'recover'),
    command: buildReplanCommand(run),
  };
}

function approvalButtons(run: Run): readonly RunButton[] {
  const ask = { title: `Reject run ${run.id}`, label: 'Reason', required: false };
  const reject: RunButton = {
    label: 'Reject',
    style: 'plain',
    confirm: null,
    ask,
    meaning: runAction(run, 'reject'),
    command: `reject ${run.id}`,
  };
  return [approveButton(run), reject];
}

/** The label names the instances that the plan stops, so a click confirms their number. */
function approveButton(run: Run): RunButton {
  const confirmations = listStopConfirmations(run.plan);
  const command = ['approve', run.id, ...confirmations].join(' ');
  const button = { label: approveLabel(run.plan), meaning: runAction(run, 'approve') };
  // The form replaces the confirmation dialog. It opens empty, so a click alone is refused.
  const withForm = (prompt: Omit<InputPrompt, 'required'>, option: string): RunButton => ({
    ...button,
    style: 'danger',
    confirm: null,
    ask: { ...prompt, required: true },
    command: `${command} ${option}`,
  });
  if (requiresBreakGlass(run.plan)) return withForm(breakGlassPrompt(run), '--break-glass');
  if (declaresDead(run.strategy)) return withForm(confirmDeadPrompt(run), '--confirm-dead');
  return { ...button, style: confirmations.length === 0 ? 'primary' : 'danger', confirm: approveConfirm(run), command };
}

/** The button for approving a paused run again has a new token, because the original one has been consumed. */
function reapprovalButton(run: Run): RunButton {
  const button = approveButton(run);
  return { ...button, meaning: { ...button.meaning, step: 'remaining' } };
}

/** The button for a paused run with no unresolved step, for example after crashes or a failed final verification. */
function resumeButton(run: Run): RunButton {
  const command = `resume ${run.id} retry`;
  return { label: resumeLabel(), style: 'primary', confirm: null, command, meaning: runAction(run, 'resume-retry') };
}

/**
 * Returns the button that accepts a run whose only open item is the final verification. It requires an approver other
 * than the requester.
 */
function acceptButtons(run: Run): readonly RunButton[] {
  if (!acceptsDecision(run, { verdict: 'done', step: null, member: null })) return [];
  const confirm = acceptConfirm(run);
  const command = `resume ${run.id} done`;
  return [{ label: acceptLabel(), style: 'plain', confirm, command, meaning: runAction(run, 'resume-done') }];
}

function abortButton(run: Run): RunButton {
  if (isScheduled(run)) {
    const command = `abort ${run.id}`;
    const confirm = cancelConfirm(run);
    return { label: cancelLabel(), style: 'danger', command, confirm, meaning: runAction(run, 'abort') };
  }
  const isRunning = run.state === 'running';
  return {
    label: abortLabel(isRunning),
    style: 'danger',
    command: `abort ${run.id}`,
    confirm: abortConfirm(run, isRunning),
    meaning: runAction(run, 'abort'),
  };
}

function stepButtons(run: Run, step: StepRecord): readonly RunButton[] {
  const at = { run: run.id, step: step.id, member: step.member };
  const stage = run.plan.stages.findIndex(({ steps }) => steps.some(({ id }) => id === step.id));
  const isAlone = listOpenSteps(run).length === 1;
  const button = { stage: stage + 1, member: step.member, isAlone };
  const commandPrefix = `resume ${run.id} ${isAlone ? '' : `${step.id}@${step.member} `}`;
  return [
    {
      label: retryLabel(button),
      style: 'primary',
      confirm: null,
      command: `${commandPrefix}retry`,
      meaning: { kind: 'resume-retry', ...at },
    },
    {
      label: doneLabel(button),
      style: 'plain',
      confirm: doneConfirm(),
      command: `${commandPrefix}done`,
      meaning: { kind: 'resume-done', ...at },
    },
  ];
}

function runAction(run: Run, kind: ButtonAction['kind']): ButtonAction {
  return { kind, run: run.id, step: null, member: null };
}
