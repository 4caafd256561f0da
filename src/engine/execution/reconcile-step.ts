/**
 * Resolves a step with an unknown outcome by checking its postcondition on the member. This module never resends a
 * step.
 */
import type { Run, StepRecord } from '../../domain/run/run.ts';
import { getStepTraits } from '../../domain/plan/step-table.ts';
import { computeExecTimeoutMs, checkPostcondition } from '../send.ts';
import type { RunContext } from '../run-context.ts';
import type { PostconditionResult } from '../deps.ts';
import type { Step } from '../../domain/run/steps.ts';
import { recordOutcome } from './step-record.ts';

const CHECK_ATTEMPTS = 3;
const CHECK_RETRY_DELAY_MS = 3_000;
const POLL_INTERVAL_MS = 5_000;

interface ReconcileResult {
  readonly kind: PostconditionResult['kind'];
  readonly run: Run;
  /** The outcome is unknown because the member rejected the check. */
  readonly isRejected: boolean;
}

/**
 * Reconciles a step after a lost connection or a crash. If the step type trusts an early postcondition check and that
 * check finds the step's effect, the step is done even if its command is still running. Otherwise this waits until the
 * step has timed out, so that it can no longer be running, and checks again. `not-done` is then conclusive, and
 * `unknown` requires an operator.
 *
 * A read-only step may safely run twice at once, so it is checked without waiting. A step whose resend would join the
 * operation in progress is polled until a check is conclusive.
 */
export async function reconcileStep(
  context: RunContext,
  run: Run,
  step: Step,
  record: StepRecord,
): Promise<ReconcileResult> {
  const result = (await checkBeforeTimeout(context, step, record)) ?? (await checkWithRetries(context, step));
  const { kind, note } = result;
  const isRejected = note.code === 'look-rejected';
  if (context.draining.aborted && kind !== 'done') return { kind: 'unknown', run, isRejected };
  // A `not-done` check result means that the attempt is over, so a step record that is still `started` must be updated
  // below.
  if (kind === 'not-done' && record.state !== 'started') return { kind, run, isRejected };
  const stepNote = { code: kind === 'unknown' ? 'looked-in-vain' : 'looked', look: note } as const;
  return {
    kind,
    isRejected,
    run: await recordOutcome(context, run, step, { state: kind === 'done' ? 'done' : 'unknown', note: stepNote }),
  };
}

/**
 * Tries to determine the outcome before the step times out. Returns null if there is no conclusive result by the time
 * the command can no longer be running.
 */
async function checkBeforeTimeout(
  context: RunContext,
  step: Step,
  { startedAt, attempts }: StepRecord,
): Promise<PostconditionResult | null> {
  const { deps, draining } = context;
  // Convert to the monotonic clock once, so that a wall clock jump neither shortens nor extends the wait.
  const elapsed = Math.max(0, deps.clock.nowMs() - (startedAt ?? 0));
  const remaining = (step.effect === 'read' ? 0 : computeExecTimeoutMs(context, step)) - elapsed;
  if (remaining <= 0) return null;
  const until = deps.clock.monotonicMs() + remaining;
  const stepType = getStepTraits(step.call.kind);
  if (stepType.joinsPreviousAttempt) return pollPostcondition(context, step, until);
  // Trust a postcondition check before the step's timeout only on the first attempt. Leftovers from an earlier attempt
  // could be mistaken for the effect of this one.
  const isFirst = attempts === 1;
  if (isFirst && stepType.trustsEarlyCheck && !draining.aborted) {
    const result = await checkOnce(context, step);
    if (result.kind === 'done') return result;
  }
  const waitMs = until - deps.clock.monotonicMs();
  if (waitMs > 0) await deps.timers.sleep(waitMs, draining);
  return null;
}

/**
 * Polls the postcondition to avoid waiting for the full timeout, which can be 15 minutes. Returns null if no check was
 * conclusive.
 */
async function pollPostcondition(context: RunContext, step: Step, until: number): Promise<PostconditionResult | null> {
  const { deps, draining } = context;
  while (deps.clock.monotonicMs() < until && !draining.aborted) {
    const result = await checkOnce(context, step);
    if (result.kind !== 'unknown') return result;
    await deps.timers.sleep(POLL_INTERVAL_MS, draining);
  }
  return null;
}

async function checkWithRetries(context: RunContext, step: Step): Promise<PostconditionResult> {
  let last: PostconditionResult = { kind: 'unknown', note: { code: 'unseen' } };
  for (let tries = 0; tries < CHECK_ATTEMPTS && !context.draining.aborted; tries += 1) {
    if (tries > 0) await context.deps.timers.sleep(CHECK_RETRY_DELAY_MS, context.draining);
    last = await checkOnce(context, step);
    if (last.kind !== 'unknown' || last.note.code === 'look-rejected') return last;
  }
  return last;
}

async function checkOnce(context: RunContext, step: Step): Promise<PostconditionResult> {
  await context.deps.failpoints.hit('before-look', step);
  return checkPostcondition(context, step);
}
