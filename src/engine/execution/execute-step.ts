/**
 * Executes one step on one member: commit the intent, send the call, then commit the outcome. If an earlier attempt's
 * outcome is unknown, the step's postcondition is checked first. This module also limits the number of attempts.
 */
import type { Run, StepState } from '../../domain/run/run.ts';
import { loadApprovers } from '../approvers.ts';
import { isStillOpen, type SendResult, sendStep } from '../send.ts';
import { keepTimersAhead } from '../lease/upgrade-timers.ts';
import type { RunContext } from '../run-context.ts';
import { listRunSteps, type RunStep, type Step, requireStepRecord } from '../../domain/run/steps.ts';
import { recordIntent, recordSent, recordOutcome } from './step-record.ts';
import { reconcileStep } from './reconcile-step.ts';
import { pollStep } from './poll-step.ts';
import { findPollLimitMs } from '../../domain/plan/step-table.ts';
import { awaitGate, type ClosedGate, showWait, type SkippedGate } from './gate.ts';
import { compareWithRecord, recordInstances } from './compare-instances.ts';
import { findOutdatedCheck } from './outdated-check.ts';
import { skipRemainingHosts, skipStages } from './skip-stages.ts';

/**
 * Maximum number of times a step is sent. For a read-only step, the limit applies to consecutive attempts by one
 * process.
 */
const MAX_ATTEMPTS = 3;
const RECONNECT_DELAY_MS = 3_000;

/** Lists the steps that still have to run, in plan order. */
export function listRemainingSteps({ stepsToRepeat }: RunContext, run: Run): readonly RunStep[] {
  return listRunSteps(run).filter((step) => step.record.state !== 'done' || stepsToRepeat.has(step.key));
}

/** With `deferred`, an earlier step must be repeated first. */
type StepResult = StepState | 'deferred' | ClosedGate | SkippedGate;

/** Runs the steps in parallel. */
export async function runSteps(
  context: RunContext,
  run: Run,
  steps: readonly RunStep[],
): Promise<{ readonly kind: 'done' | 'incomplete' | 'skipped' | 'deferred' } | ClosedGate> {
  const stage = steps[0]?.stage;
  const results = await Promise.all(steps.map((step) => runStep(context, run, step)));
  const gate = results.find((result) => typeof result !== 'string');
  if (gate?.kind === 'skipped' && stage !== undefined) return skipStages(context, stage, gate.reasons);
  if (gate?.kind === 'window-closed') return skipRemainingHosts(context);
  if (gate?.kind === 'closed') return gate;
  if (results.includes('deferred')) return { kind: 'deferred' };
  return { kind: results.every((result) => result === 'done') ? 'done' : 'incomplete' };
}

/**
 * Runs a step and returns its recorded state. The state is `started` or `pending` only if execution was interrupted, as
 * during shutdown.
 */
async function runStep(context: RunContext, run: Run, { record, ...step }: RunStep): Promise<StepResult> {
  const { state } = record;
  const isForced = context.stepsToRepeat.delete(step.key);
  if ((state === 'done' || state === 'failed') && !isForced) return state;
  if (state !== 'started' && state !== 'unknown') return attemptStep(context, run, step, isForced);
  const pollLimitMs = findPollLimitMs(step);
  if (pollLimitMs !== null) {
    // Even an operator's retry sends the step only if the member shows that it never began.
    const polled = await pollStep(context, run, step, pollLimitMs);
    return polled.kind === 'not-done' ? attemptStep(context, polled.run, step, isForced) : polled.kind;
  }
  const reconciled = await reconcileStep(context, run, step, record);
  // An operator's retry overrides an inconclusive check, but not one that can be repeated once the member is fixed.
  const isOverridden = reconciled.kind === 'unknown' && isForced && !reconciled.isRejected;
  if (reconciled.kind !== 'not-done' && !isOverridden) return reconciled.kind;
  return attemptStep(context, reconciled.run, step, isForced);
}

/**
 * `isForced` means that an operator or an automatic retry rule requested the step, so it is sent at least once more
 * regardless of the attempt limit.
 */
async function attemptStep(context: RunContext, initialRun: Run, step: Step, isForced: boolean): Promise<StepResult> {
  // Loaded first, because nothing may delay a step between its intent and its sending.
  const approvers = loadApprovers(context, initialRun);
  let run = initialRun;
  for (let tries = 0; ; tries += 1) {
    const { state, attempts } = requireStepRecord(run, step);
    if (context.draining.aborted || (tries > 0 && run.abortRequestedBy !== null)) return state;
    const used = step.effect === 'read' ? tries : attempts;
    if (used >= MAX_ATTEMPTS && !(isForced && tries === 0)) return failAfterMaxAttempts(context, run, step);
    const check = findOutdatedCheck(context, run, step);
    if (check !== null) {
      context.stepsToRepeat.add(check.key);
      if (isForced && tries === 0) context.stepsToRepeat.add(step.key);
      return 'deferred';
    }
    if (tries > 0) await keepTimersAhead(context, run);
    const gate = await awaitGate(context, run, step);
    if (gate.kind !== 'open' && gate.kind !== 'interrupted') return gate;
    const intended = gate.kind === 'open' ? await recordIntent(context, run, step) : null;
    if (intended === null) {
      if (isForced && tries === 0) context.stepsToRepeat.add(step.key);
      return state;
    }
    const { clock } = context.deps;
    const sentAt = clock.monotonicMs();
    const sent = await performStep(context, run, step, approvers);
    await context.deps.failpoints.hit('after-exec', step);
    if (gate.kind === 'open' && gate.isExplained) await showWait(context, null);
    const pollLimitMs = findPollLimitMs(step);
    if (pollLimitMs !== null && isStillOpen(sent)) {
      const polled = await pollStep(context, intended, step, pollLimitMs);
      if (polled.kind !== 'not-done') return polled.kind;
      run = polled.run;
      continue;
    }
    run = await recordSent(context, intended, step, sent);
    if (sent.kind === 'done' || sent.kind === 'failed') return sent.kind;
    if (sent.kind === 'not-sent') {
      if (!sent.retriable || tries + 1 >= MAX_ATTEMPTS) return 'failed';
      await context.deps.timers.sleep(RECONNECT_DELAY_MS, context.draining);
      continue;
    }
    // Use the monotonic clock, so that a forward jump of the wall clock cannot shorten the wait for a command that may
    // still be running.
    const startedAt = clock.nowMs() - (clock.monotonicMs() - sentAt);
    const reconciled = await reconcileStep(context, run, step, { ...requireStepRecord(run, step), startedAt });
    if (reconciled.kind !== 'not-done') return reconciled.kind;
    run = reconciled.run;
  }
}

function performStep(context: RunContext, run: Run, step: Step, approvers: readonly string[]): Promise<SendResult> {
  const { call } = step;
  const send = (): Promise<SendResult> => sendStep(context, run, step, approvers);
  if (call.kind === 'record-instances') return recordInstances(context, { run, step, send, waitS: call.waitS });
  if (call.kind === 'compare-instances') return compareWithRecord(context, { run, step, send, waitS: call.waitS });
  return send();
}

async function failAfterMaxAttempts(context: RunContext, run: Run, step: Step): Promise<StepState> {
  if (requireStepRecord(run, step).state === 'failed') return 'failed';
  await recordOutcome(context, run, step, { state: 'failed', note: { code: 'attempts', attempts: MAX_ATTEMPTS } });
  return 'failed';
}
