/** The buttons that a run shows in its current state, and the action behind each token. */
import type { Action } from '../../chat/message.ts';
import { buildReplanCommand } from '../../messages/cards/values.ts';
import { declaresDead, requiresBreakGlass } from '../../domain/plan/plan.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import {
  isScheduled,
  isEnded,
  isPending,
  listOpenSteps,
  acceptsDecision,
  type Run,
  type RunState,
  type StepRecord,
} from '../../domain/run/run.ts';
import {
  acceptConfirm,
  acceptLabel,
  approveConfirm,
  breakGlassPrompt,
  cancelConfirm,
  cancelLabel,
  confirmDeadLabel,
  confirmDeadPrompt,
  doneConfirm,
  doneLabel,
  planAgainLabel,
  retryLabel,
  abortConfirm,
  abortLabel,
} from '../../messages/answers/buttons.ts';
import { buildCommandActions, type CommandButton } from '../button-tokens/command-button.ts';
import { deriveActionToken, type ButtonAction } from '../button-tokens/action-token.ts';

interface RunButton extends Omit<Action, 'token'> {
  readonly meaning: ButtonAction;
}

export function buildRunActions(key: string, run: Run): readonly Action[] {
  const buttons = listButtons(run).map(({ meaning, ...action }) => ({
    ...action,
    token: deriveActionToken(key, meaning),
  }));
  return [...buttons, ...buildCommandActions(key, infoButtons(run))];
}

/** Returns the read-only buttons of a run's card, which open its details, its timeline or the cluster status. */
function infoButtons({ id, cluster, state }: Run): readonly CommandButton[] {
  if (state === 'approved' || state === 'running') return [];
  if (state === 'succeeded' || state === 'rolled-back') return [{ label: 'Timeline', line: `timeline ${id}` }];
  const details = { label: 'Details', line: `runs ${id}` };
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
  // A plan that gives members up is made only on a typed request.
  if (REPLANNABLE_STATES.has(run.state)) return declaresDead(run.strategy) ? [] : [planAgainButton(run)];
  if (run.state !== 'paused') return [];
  if (findApprovalRequest(run) !== undefined) return [...reapprovalButtons(run), abortButton(run)];
  const open = listOpenSteps(run);
  const resumeButtons =
    open.length === 0 ? [resumeButton(run), ...acceptButtons(run)] : open.flatMap((step) => stepButtons(run, step));
  return [...resumeButtons, abortButton(run)];
}

/** Run states in which nothing was changed and the cluster still needs the run, so its card offers to plan again. */
const REPLANNABLE_STATES: ReadonlySet<RunState> = new Set(['stale', 'expired', 'failed']);

function planAgainButton(run: Run): RunButton {
  return {
    label: planAgainLabel(),
    style: 'primary',
    confirm: null,
    meaning: runAction(run, 'recover'),
    command: buildReplanCommand(run),
  };
}

/**
 * A plan that stops instances has no Approve button, because the approver must type the number of instances. Neither has
 * a plan that needs both a reason and the names of dead members, because a button can ask for only one text.
 */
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
  if (run.plan.instancesStopped > 0) return [reject];
  if (declaresDead(run.strategy)) return requiresBreakGlass(run.plan) ? [reject] : [confirmDeadButton(run), reject];
  if (requiresBreakGlass(run.plan)) return [breakGlassButton(run), reject];
  const command = `approve ${run.id}`;
  return [
    { label: 'Approve', style: 'primary', confirm: approveConfirm(run), command, meaning: runAction(run, 'approve') },
    reject,
  ];
}

/**
 * Returns the buttons for approving a paused run again. They use a new token, because the token of the original Approve
 * button has been consumed.
 */
function reapprovalButtons(run: Run): readonly RunButton[] {
  const buttons = approvalButtons(run).filter(({ meaning }) => meaning.kind === 'approve');
  return buttons.map((button) => ({ ...button, meaning: { ...button.meaning, step: 'remaining' } }));
}

/** This button has no confirmation dialog, because the required reason serves as the confirmation. */
function breakGlassButton(run: Run): RunButton {
  const ask = { ...breakGlassPrompt(run), required: true };
  const command = `approve ${run.id} --break-glass`;
  return { label: 'Break glass', style: 'danger', confirm: null, ask, command, meaning: runAction(run, 'approve') };
}

/** Opens an empty form. The token carries no names, so a click alone is refused. */
function confirmDeadButton(run: Run): RunButton {
  const ask = { ...confirmDeadPrompt(run), required: true };
  const command = `approve ${run.id} --confirm-dead`;
  return {
    label: confirmDeadLabel(),
    style: 'danger',
    confirm: null,
    ask,
    command,
    meaning: runAction(run, 'approve'),
  };
}

/** The button for a paused run with no unresolved step, for example after crashes or a failed final verification. */
function resumeButton(run: Run): RunButton {
  const command = `resume ${run.id} retry`;
  return { label: 'Resume', style: 'primary', confirm: null, command, meaning: runAction(run, 'resume-retry') };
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
