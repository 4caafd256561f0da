/** The Now line of a run card: what to do, and which button to press. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { lxdCommand, type RichText, richText } from '../../domain/common/rich-text.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import { formatRequestCommand } from '../../domain/plan/operations/requests.ts';
import { formatNextCommand } from '../../domain/remediation/next-command.ts';
import { canPlanAgain, canRetry, findApprovalRequest } from '../../domain/run/admission.ts';
import { acceptsDecision, findStartBlock, isReplanRefused, listOpenSteps, type Run } from '../../domain/run/run.ts';
import { getStepKind } from '../../domain/run/steps.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { inflect, listTruncated, lowercaseFirst } from '../../text/grammar.ts';
import {
  abortLabel,
  acceptLabel,
  approveLabel,
  cancelLabel,
  planAgainLabel,
  resumeLabel,
  retryLabel,
} from '../answers/buttons.ts';
import { formatPartialUpgradeAdvice } from '../runs/partial-upgrade.ts';
import { findStepRemedy, formatRemedy, mayComeFromUpdate, type StepRemedy } from '../runs/remedies.ts';
import { findStepReason, isConnectionProblem } from '../runs/step.ts';
import { listPauseEvents } from '../runs/stop-cause.ts';
import { formatWayBack, WAY_BACK } from '../runs/updated-hosts.ts';
import { buildReplanCommand } from './values.ts';

const PRESS_ABORT = `press ${abortLabel(false)}`;
const CHECK_STATUS = 'press Check status for the next step';

/** Returns null if the run needs nothing from an operator. */
export function formatRunNow(run: Run): RichText | null {
  const events = listPauseEvents(run.explanation ?? []);
  switch (run.state) {
    case 'approved':
      return findStartBlock(run) === undefined ? null : `resolve this before the start, or press ${cancelLabel()}.`;
    case 'paused':
      return adviseOnPause(run, events);
    case 'failed':
    case 'stale':
    case 'expired':
      return adviseNewPlan(run, events);
    case 'aborted':
    case 'accepted':
      return adviseAfterEarlyEnd(run, events);
    case 'succeeded':
      return adviseOnRemainingProblem(events);
    case 'drafted':
    case 'awaiting-approval':
    case 'running':
    case 'rejected':
    case 'rolled-back':
    case 'superseded':
      return null;
    default:
      return assertNever(run.state);
  }
}

function findEvent<C extends RunEvent['code']>(events: readonly RunEvent[], code: C): RunEvent<C> | undefined {
  return events.find((event): event is RunEvent<C> & RunEvent => event.code === code);
}

function adviseOnPause(run: Run, events: readonly RunEvent[]): RichText {
  const status = lxdCommand(`status ${run.cluster}`);
  if (findApprovalRequest(run) !== undefined) return `to continue, an approver must press ${approveLabel(run.plan)}.`;
  if (events.at(-1)?.code === 'explain')
    return 'press Explain and follow its steps, because an instance may run twice.';
  if (events[0]?.code === 'update-reverted')
    return `${PRESS_ABORT}, so that the update goes no further. Then ${CHECK_STATUS}.`;
  if (!canRetry(run)) return richText`${PRESS_ABORT}, because this run cannot continue. Then run ${status}.`;
  if (findEvent(events, 'patch-spent') !== undefined)
    return richText`${PRESS_ABORT}, then run ${lxdCommand(`recover ${run.cluster}`)} for a new plan.`;
  const retry = `press ${formatRetryButton(run)}`;
  const suspicion = findLeadingSuspicion(run);
  if (suspicion !== undefined) return adviseWayBack(suspicion, events, retry);
  const advice = adviseRetry(run, events, retry);
  const split = findEvent(events, 'upgrade-split');
  return split === undefined
    ? advice
    : richText`${advice} ${formatPartialUpgradeAdvice(split, getPackaging(run.plan))}`;
}

/** Returns the update that may have caused the pause, if going back is what the operator should do now. */
export function findLeadingSuspicion(run: Run): RunEvent<'update-suspected'> | undefined {
  const events = listPauseEvents(run.explanation ?? []);
  const [cause] = events;
  if (run.state !== 'paused' || !canRetry(run) || findApprovalRequest(run) !== undefined) return undefined;
  if (cause?.code !== 'step-open' || !mayComeFromUpdate(findStepReason(cause.note))) return undefined;
  // Going back needs a login.
  if (hasFailedLogin(run)) return undefined;
  if (cause.note?.code === 'rejected' || cause.note?.code === 'look-rejected') return undefined;
  const suspicion = findEvent(events, 'update-suspected');
  // Another reboot could cost the quorum.
  return suspicion?.areOthersOnline ? suspicion : undefined;
}

function adviseWayBack(suspicion: RunEvent<'update-suspected'>, events: readonly RunEvent[], retry: string): RichText {
  const warning = suspicion.kernel === null ? '' : WAY_BACK.stopsKernelUpdates();
  // Instances that are recorded as stopped do not start with their host.
  const staysStopped = findStepReason(findEvent(events, 'step-open')?.note ?? null) === 'none-running';
  const next = staysStopped ? `start its instances and ${retry}` : retry;
  return `${formatWayBack(suspicion)}${warning}. When ${suspicion.member} is back, ${next}.`;
}

function hasFailedLogin(run: Run): boolean {
  return listOpenSteps(run).some((step) => getStepKind(step) === 'check-login');
}

function formatRetryButton(run: Run): string {
  const [step, other] = listOpenSteps(run);
  if (step === undefined) return resumeLabel();
  const label = retryLabel({ stage: 0, member: step.member, isAlone: true });
  return other === undefined ? label : `${label} for each member`;
}

/** The sentence of each of these names what stands in the way. */
const OBSTACLES: ReadonlySet<string | undefined> = new Set<RunEvent['code']>([
  'held-by',
  'lock-rejected',
  'no-marker',
  'not-marked',
  'outside-window',
  'silent',
]);

/** Says what must come before a retry. That depends on the first event, which is the cause of the pause. */
function adviseRetry(run: Run, events: readonly RunEvent[], retry: string): RichText {
  const status = lxdCommand(`status ${run.cluster}`);
  const cause = events[0]?.code;
  if (cause === 'step-open' || cause === 'ready-to-resume')
    return findEvent(events, 'step-open') === undefined ? `${retry}.` : adviseOnOpenSteps(run, events, retry);
  const choice = adviseOnUnmet(run, events, retry);
  if (choice !== undefined) return choice;
  if (cause === 'not-in-step' || cause === 'end-missed')
    return richText`fix what ${status} shows, then ${retry} to verify again.`;
  if (cause === 'gate-closed') return richText`see what ${status} shows, and ${retry} once the cause is gone.`;
  if (OBSTACLES.has(cause)) return `once that is resolved, ${retry}.`;
  return richText`check the cluster with ${status}, then ${retry}.`;
}

/** Covers the failed checks that `status` need not show, and that a retry alone would fail again. */
function adviseOnUnmet(run: Run, events: readonly RunEvent[], retry: string): string | undefined {
  const unmet = events.flatMap((event) => (event.code === 'unmet' ? [event.unmet] : []));
  const canAccept = acceptsDecision(run, { verdict: 'done', step: null, member: null });
  const end = canAccept ? `an approver must press ${acceptLabel()}` : PRESS_ABORT;
  const change = unmet.find(({ code }) => code === 'snap-change');
  if (change !== undefined)
    return `check what "snap changes" lists on ${change.member}. Then ${end}, because the run would pause again.`;
  const died = unmet.flatMap((each) => (each.code === 'instances-ended' && each.fate?.of === 'died' ? each.ended : []));
  if (died.length === 0) return undefined;
  const count = died.reduce((sum, ended) => sum + ended, 0);
  const [those, deleted] = [inflect(count, 'that instance', 'those instances'), inflect(count, 'it', 'one')];
  return `start ${those}, then ${retry}. If a user has deleted ${deleted}, ${end} instead.`;
}

function adviseOnOpenSteps(run: Run, events: readonly RunEvent[], retry: string): RichText {
  const steps = events.filter((event) => event.code === 'step-open');
  const members = listTruncated([...new Set(steps.map(({ member }) => member))]);
  const remedy = findRemedy(events, getPackaging(run.plan));
  if (remedy !== undefined) return `${formatRemedy(remedy, { retry, abort: PRESS_ABORT })}.`;
  const host = findEvent(events, 'host-not-back')?.member;
  if (host !== undefined) return `check ${host}'s console, then ${retry}. It will not reboot ${host} again.`;
  if (hasFailedLogin(run))
    return `repair the SSH login on ${members} from its console or an open session, then ${retry}.`;
  if (steps.every(({ note }) => isConnectionProblem(note))) return `check ${members} over SSH, then ${retry}.`;
  return `see Details and fix the cause on ${members}, then ${retry}.`;
}

/** If the members failed for different reasons, one that rules out a retry counts most. */
function findRemedy(events: readonly RunEvent[], pkg: Packaging): StepRemedy | undefined {
  const remedies = events.flatMap((event) =>
    event.code === 'step-open' ? (findStepRemedy(findStepReason(event.note), pkg) ?? []) : [],
  );
  return remedies.find(({ afterAbort }) => afterAbort !== undefined) ?? remedies[0];
}

function adviseNewPlan(run: Run, events: readonly RunEvent[]): RichText {
  const command = buildReplanCommand(run, run.plan.startsAt === undefined ? null : '<time>');
  const first = findEvent(events, 'go-first');
  if (first !== undefined)
    return richText`run ${lxdCommand(formatRequestCommand(first.cluster, first.request))}, then ${lxdCommand(command)}.`;
  if (isReplanRefused(run)) {
    const cluster = findEvent(events, 'look')?.cluster ?? run.cluster;
    return cluster === run.cluster ? `${CHECK_STATUS}.` : richText`run ${lxdCommand(`status ${cluster}`)}.`;
  }
  const replan = canPlanAgain(run) ? `press ${planAgainLabel()}` : richText`run ${lxdCommand(command)}`;
  if (run.state !== 'failed') return richText`${replan} if it is still needed.`;
  const remedy = findRemedy(events, getPackaging(run.plan));
  if (remedy?.isPlanOutdated) return richText`${replan}.`;
  if (remedy?.afterAbort !== undefined) return `${CHECK_STATUS}.`;
  return richText`${remedy?.fix ?? 'fix the cause'}, then ${replan}.`;
}

function adviseAfterEarlyEnd(run: Run, events: readonly RunEvent[]): RichText | null {
  if (run.startedAt === null) return null;
  const split = findEvent(events, 'upgrade-split');
  if (split !== undefined)
    return richText`bring all members to one version. ${formatPartialUpgradeAdvice(split, getPackaging(run.plan))}`;
  const host = findEvent(events, 'host-not-back')?.member;
  return host === undefined ? `${CHECK_STATUS}.` : `check ${host}'s console, then ${CHECK_STATUS}.`;
}

function adviseOnRemainingProblem(events: readonly RunEvent[]): RichText | null {
  const problem = findEvent(events, 'not-in-step');
  if (problem === undefined) return null;
  const step = lowercaseFirst(problem.next);
  if (problem.command === undefined) return step === '' ? null : `${step}.`;
  const command = lxdCommand(formatNextCommand(problem.command));
  if (step === '') return richText`run ${command}.`;
  return problem.command.name === 'status' ? richText`${step}, then run ${command}.` : richText`${step}: ${command}`;
}
