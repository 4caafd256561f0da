/** The buttons that a run offers in its present state, and what a pressed one means. */
import type { Action } from '../../chat/message.ts';
import { againCommand } from '../../messages/cards/values.ts';
import { takesGlass } from '../../domain/plan/plan.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import {
  isAppointed,
  isEnded,
  isPending,
  openSteps,
  takesVerdict,
  type Run,
  type RunState,
  type StepRecord,
} from '../../domain/run/run.ts';
import {
  acceptConfirm,
  acceptLabel,
  approveConfirm,
  breakGlassAsk,
  callOffConfirm,
  callOffLabel,
  doneConfirm,
  doneLabel,
  draftAgainLabel,
  retryLabel,
  stopConfirm,
  stopLabel,
} from '../../messages/answers/buttons.ts';
import { lineActions, type LineButton } from '../context/line-button.ts';
import { tokenOf, type ActionMeaning } from '../context/action-token.ts';

interface Offered extends Omit<Action, 'token'> {
  readonly meaning: ActionMeaning;
}

export function actionsOf(key: string, run: Run): readonly Action[] {
  const offered = offeredBy(run).map(({ meaning, ...action }) => ({ ...action, token: tokenOf(key, meaning) }));
  return [...offered, ...lineActions(key, readingButtons(run))];
}

/** Where there is more to read than the card says. */
function readingButtons({ id, cluster, state }: Run): readonly LineButton[] {
  if (state === 'approved' || state === 'running') return [];
  if (state === 'succeeded' || state === 'rolled-back') return [{ label: 'Timeline', line: `timeline ${id}` }];
  const details = { label: 'Details', line: `runs ${id}` };
  return isEnded(state) && state !== 'expired'
    ? [{ label: 'Look again', line: `status ${cluster}` }, details]
    : [details];
}

/** What the token means, if it belongs to a button that the run offers now. */
export function findMeaning(key: string, run: Run, token: string): ActionMeaning | undefined {
  return offeredBy(run).find(({ meaning }) => tokenOf(key, meaning) === token)?.meaning;
}

function offeredBy(run: Run): readonly Offered[] {
  if (isPending(run)) return approvalButtons(run);
  if (run.state === 'approved' || run.state === 'running') {
    return run.abortRequestedBy === null ? [abortButton(run)] : [];
  }
  if (DRAFTED_AGAIN.has(run.state)) return [draftAgainButton(run)];
  if (run.state !== 'paused') return [];
  if (findApprovalRequest(run) !== undefined) return [...reapprovalButtons(run), abortButton(run)];
  const open = openSteps(run);
  const goOn =
    open.length === 0 ? [goOnButton(run), ...acceptButtons(run)] : open.flatMap((step) => stepButtons(run, step));
  return [...goOn, abortButton(run)];
}

/** Nothing was changed, and what was to be mended is as it was. */
const DRAFTED_AGAIN: ReadonlySet<RunState> = new Set(['stale', 'expired', 'failed']);

function draftAgainButton(run: Run): Offered {
  return {
    label: draftAgainLabel(),
    style: 'primary',
    confirm: null,
    meaning: ofRun(run, 'recover'),
    command: againCommand(run),
  };
}

/** A plan that stops instances has no approve button: the number has to be typed. */
function approvalButtons(run: Run): readonly Offered[] {
  const ask = { title: `Reject ${run.id}`, label: 'Why', required: false };
  const reject: Offered = {
    label: 'Reject',
    style: 'plain',
    confirm: null,
    ask,
    meaning: ofRun(run, 'reject'),
    command: `reject ${run.id}`,
  };
  if (run.plan.instancesStopped > 0) return [reject];
  if (takesGlass(run.plan)) return [breakGlassButton(run), reject];
  const command = `approve ${run.id}`;
  return [
    { label: 'Approve', style: 'primary', confirm: approveConfirm(run), command, meaning: ofRun(run, 'approve') },
    reject,
  ];
}

/** The plan's own button is used up, so this one has another token. */
function reapprovalButtons(run: Run): readonly Offered[] {
  const buttons = approvalButtons(run).filter(({ meaning }) => meaning.kind === 'approve');
  return buttons.map((button) => ({ ...button, meaning: { ...button.meaning, step: 'remaining' } }));
}

/** No second question: the words are one. */
function breakGlassButton(run: Run): Offered {
  const ask = { ...breakGlassAsk(run), required: true };
  const command = `approve ${run.id} --break-glass`;
  return { label: 'Break glass', style: 'danger', confirm: null, ask, command, meaning: ofRun(run, 'approve') };
}

/** Nothing waits for a verdict but the run itself: after crashes, or when the end was not what was planned. */
function goOnButton(run: Run): Offered {
  const command = `resume ${run.id} retry`;
  return { label: 'Go on', style: 'primary', confirm: null, command, meaning: ofRun(run, 'resume-retry') };
}

/** Only the verification is open. Whoever presses it has to be an approver who did not ask for the run. */
function acceptButtons(run: Run): readonly Offered[] {
  if (!takesVerdict(run, { verdict: 'done', step: null, member: null })) return [];
  const confirm = acceptConfirm(run);
  const command = `resume ${run.id} done`;
  return [{ label: acceptLabel(), style: 'plain', confirm, command, meaning: ofRun(run, 'resume-done') }];
}

function abortButton(run: Run): Offered {
  if (isAppointed(run)) {
    const command = `abort ${run.id}`;
    const confirm = callOffConfirm(run);
    return { label: callOffLabel(), style: 'danger', command, confirm, meaning: ofRun(run, 'abort') };
  }
  const underWay = run.state === 'running';
  return {
    label: stopLabel(underWay),
    style: 'danger',
    command: `abort ${run.id}`,
    confirm: stopConfirm(run, underWay),
    meaning: ofRun(run, 'abort'),
  };
}

function stepButtons(run: Run, step: StepRecord): readonly Offered[] {
  const at = { run: run.id, step: step.id, member: step.member };
  const stage = run.plan.stages.findIndex(({ steps }) => steps.some(({ id }) => id === step.id));
  const isAlone = openSteps(run).length === 1;
  const button = { stage: stage + 1, member: step.member, isAlone };
  const typed = `resume ${run.id} ${isAlone ? '' : `${step.id}@${step.member} `}`;
  return [
    {
      label: retryLabel(button),
      style: 'primary',
      confirm: null,
      command: `${typed}retry`,
      meaning: { kind: 'resume-retry', ...at },
    },
    {
      label: doneLabel(button),
      style: 'plain',
      confirm: doneConfirm(),
      command: `${typed}done`,
      meaning: { kind: 'resume-done', ...at },
    },
  ];
}

function ofRun(run: Run, kind: ActionMeaning['kind']): ActionMeaning {
  return { kind, run: run.id, step: null, member: null };
}
