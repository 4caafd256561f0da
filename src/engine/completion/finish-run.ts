/**
 * Applies a run's outcome: cleans up on the members, then commits the run's new state with the reason, any unreverted
 * changes and the command that the operator should run next.
 */
import { getStepAfterObstacle } from '../../planner/rollout.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { hasSentChange } from '../../domain/run/admission.ts';
import { risksSecondCopy } from '../../domain/finding/finding.ts';
import { compareInstances, reportMovedInstances } from '../../domain/run/instance-outcome.ts';
import { listPreparedMembers, listUnrevertedChanges } from '../../domain/run/unreverted-changes.ts';
import { buildReplanAdvice, buildDecisionPrompt, type Run } from '../../domain/run/run.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { readLeaseNotice } from '../lease/run-lease.ts';
import { stopTimers } from '../lease/upgrade-timers.ts';
import type { AdmissionDenial, RunOutcome } from '../outcome.ts';
import { reprobeCluster } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';
import { removeOwnPatch, releaseMembers } from './clean-up.ts';
import { completeVerifiedRun } from './complete-verified.ts';
import { updateInstanceRecord } from '../execution/stored-instance-record.ts';
import { inspectHosts } from '../execution/updated-hosts.ts';

export async function finishRun(context: RunContext, outcome: RunOutcome): Promise<Run> {
  switch (outcome.kind) {
    case 'as-it-is':
      return outcome.run;
    case 'paused':
      return pauseRun(context, outcome.why);
    case 'end-missed':
      return pauseRun(context, outcome.why, { entries: [context.journal.entry('verify-failed', outcome.why)] });
    case 'denied':
      return stopDeniedRun(context, outcome.run, outcome.denied);
    case 'aborted':
      return abortRun(context, outcome.run, 'running', await removeOwnPatch(context, outcome.run));
    case 'failed':
      return closeRun(context, outcome.run, {
        from: 'running',
        to: 'failed',
        why: [...outcome.why, { code: 'nothing-changed' }],
        next: outcome.run.plan.operation === undefined ? 'recover' : 'look',
      });
    case 'verified':
      return completeVerifiedRun(context, outcome);
    default:
      return assertNever(outcome);
  }
}

/** Pauses the run. Its unconsumed patch file and its timers go first, so that nothing continues it during the pause. */
export async function pauseRun(
  context: RunContext,
  why: readonly RunEvent[],
  { entries = [], next }: { readonly entries?: readonly NewTimelineEntry[]; readonly next?: RunEvent } = {},
): Promise<Run> {
  const { journal, id } = context;
  const run = context.journal.read();
  const patches = await removeOwnPatch(context, run);
  const timers = await stopTimers(context, listPreparedMembers(run));
  const [instances, advice = adviseAfterPause(run, why)] = await inspectInstances(context, run, why);
  const leftovers = [...instances, ...patches, ...timers, ...listUnrevertedChanges(run, { isEnding: false })];
  const explanation = [...why, ...leftovers, ...readLeaseNotice(context), next ?? advice];
  await context.deps.failpoints.hit('before-end');
  const transition = await journal.transition({
    from: ['running'],
    to: 'paused',
    explanation,
    entries: [...entries, journal.entry('run-paused', [{ code: 'stands', run: id, as: 'paused' }, ...explanation])],
  });
  // An abort may have been requested while the run was pausing. A paused run has no worker that would handle it later.
  const isAborted = transition.hasChanged && transition.run.abortRequestedBy !== null;
  return isAborted ? abortRun(context, transition.run, 'paused', [...why, ...patches]) : transition.run;
}

/** No retry changes that a step has shut instances down, or that a host's update was reverted, so the advice is to end the run. */
function adviseAfterPause(run: Run, why: readonly RunEvent[]): RunEvent {
  const hasShutDown = why.some(
    (event) => event.code === 'unmet' && event.unmet.code === 'instances-ended' && event.unmet.fate?.of === 'shut-down',
  );
  const isFinal = hasShutDown || why.some(({ code }) => code === 'update-reverted');
  return isFinal ? { code: 'abort-and-plan', run: run.id, cluster: run.cluster } : buildDecisionPrompt(run);
}

/** Returns what the members show, and the next step if an instance may run twice, which no retry can change. */
async function inspectInstances(
  context: RunContext,
  run: Run,
  why: readonly RunEvent[],
): Promise<readonly [readonly RunEvent[], RunEvent?]> {
  if (!['evacuate', 'restore', 'reboot', 'update-hosts', 'remove'].includes(run.strategy)) return [[]];
  const snapshot = await reprobeCluster(context);
  const { observation, diagnosis } = snapshot;
  const record = await updateInstanceRecord(context.deps.store, run, observation);
  const hosts = why.some(({ code }) => code === 'update-reverted') ? [] : await inspectHosts(context, run, snapshot);
  const instances = [
    ...hosts,
    ...compareInstances(run, observation, record),
    ...reportMovedInstances(run, observation),
  ];
  const hasCopy = diagnosis.findings.some((one) => risksSecondCopy(one) || one.kind === 'instance-unverified');
  return hasCopy ? [instances, { code: 'explain', cluster: run.cluster }] : [instances];
}

/** Pauses or ends a `running` run that was denied permission to continue. */
export function stopDeniedRun(context: RunContext, run: Run, denied: AdmissionDenial): Promise<Run> {
  if (shouldEndAsStale(run, denied)) return endAsStale(context, run, denied);
  return pauseRun(context, explainDenial(denied), { next: getNextStepAfterDenial(run, denied, null) });
}

/**
 * Whether the run should end as `stale`: it needs a new plan and has made no change that requires an operator decision.
 */
export function shouldEndAsStale(run: Run, { remedy }: AdmissionDenial): boolean {
  return remedy === 'new-plan' && !hasSentChange(run);
}

/** Puts a missing approval first, because a card or notification may show only the start of the explanation. */
export function explainDenial({ remedy, why }: AdmissionDenial): readonly RunEvent[] {
  return remedy === 'approval' || remedy === 'new-approval' ? [{ code: 'needs-approval' }, ...why] : why;
}

/**
 * Returns what the operator should do after the pre-start admission check failed. `retry` is the resume request to
 * execute once the run is approved.
 */
export function getNextStepAfterDenial(
  run: Run,
  { remedy }: AdmissionDenial,
  retry: RunEvent<'approve-again'>['retry'],
): RunEvent {
  if (remedy === 'retry') return buildDecisionPrompt(run);
  if (remedy === 'new-plan') return { code: 'abort-and-plan', run: run.id, cluster: run.cluster };
  return { code: 'approve-again', run: run.id, isLeaseLost: remedy === 'new-approval', retry };
}

/** Ends a run that has changed nothing and failed the pre-start admission check. */
export async function endAsStale(
  context: RunContext,
  run: Run,
  { why, isRepeatRefused }: Pick<AdmissionDenial, 'why' | 'isRepeatRefused'>,
): Promise<Run> {
  const { journal } = context;
  const hasStarted = run.startedAt !== null;
  // If Lockstep's database is an older copy, the members' locks may belong to the original installation, which may
  // still be executing the run.
  const isCopy = why.some(({ code }) => code === 'earlier-copy' || code === 'unknown-traces');
  const held = why.find((event) => event.code === 'rollout-held');
  // The same request makes no sense without what this one was to follow.
  const offersNoPlan =
    isRepeatRefused === true || held !== undefined || why.some(({ code }) => code === 'upgrade-not-done');
  const explanation: readonly RunEvent[] = [
    ...why,
    ...(hasStarted && !isCopy ? await releaseMembers(context, run) : []),
    { code: hasStarted || isCopy ? 'no-change-recorded' : 'nothing-changed' },
    offersNoPlan ? getStepAfterObstacle(held, run.plan) : buildReplanAdvice(run),
  ];
  const entries = [journal.entry('run-stale', [{ code: 'stands', run: run.id, as: 'stale' }, ...explanation])];
  return (await journal.transition({ from: [run.state], to: 'stale', explanation, entries })).run;
}

async function abortRun(
  context: RunContext,
  run: Run,
  from: CloseOptions['from'],
  reasons: readonly RunEvent[],
): Promise<Run> {
  const aborted: RunEvent = { code: 'aborted', by: run.abortRequestedBy, when: 'under-way' };
  const [instances] = await inspectInstances(context, run, reasons);
  const found = [aborted, ...reasons, ...instances];
  const why = [...found, ...listUnrevertedChanges({ ...run, explanation: found }, { isEnding: true })];
  return closeRun(context, run, { from, to: 'aborted', why, next: 'look' });
}

interface CloseOptions {
  readonly from: 'running' | 'paused';
  readonly to: 'aborted' | 'failed';
  readonly why: readonly RunEvent[];
  readonly next: 'look' | 'recover';
}

async function closeRun(context: RunContext, run: Run, { from, to, why, next }: CloseOptions): Promise<Run> {
  const { journal } = context;
  const leftovers = await releaseMembers(context, run);
  const explanation: readonly RunEvent[] = [...why, ...leftovers, { code: next, cluster: run.cluster }];
  const entries = [journal.entry('run-ended', [{ code: 'stands', run: run.id, as: to }, ...explanation])];
  return (await journal.transition({ from: [from], to, explanation, entries })).run;
}
