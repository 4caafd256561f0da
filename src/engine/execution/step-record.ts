/**
 * The two commits for each step: its intent before it is sent, and its outcome afterward. A read-only step that succeeds
 * at once and proves no state has no timeline entries, because the entry of its stage says as much.
 */
import type { StepNote } from '../../domain/timeline/run-details.ts';
import type { Run } from '../../domain/run/run.ts';
import { getStateObservation } from '../../domain/run/state-observation.ts';
import { requireStepRecord, type Step } from '../../domain/run/steps.ts';
import { hasLease } from '../lease/run-lease.ts';
import type { RunContext } from '../run-context.ts';
import type { SendResult } from '../send.ts';

/** Returns null, and the step must not start, if an abort was requested or the run has no lease. */
export async function recordIntent(context: RunContext, run: Run, step: Step): Promise<Run | null> {
  const { deps, journal } = context;
  await deps.failpoints.hit('before-intent', step);
  if (!hasLease(context)) return null;
  const at = deps.clock.nowMs();
  const event = { code: 'step-sent', id: step.id, member: step.member } as const;
  const isRoutine = step.effect === 'read' && requireStepRecord(run, step).attempts === 0;
  const entries = isRoutine ? [] : [journal.entry('step-started', event, { member: step.member })];
  const intended = await deps.store.recordIntent({ run: context.id, step: step.id, member: step.member, at, entries });
  if (!intended.ok) return null;
  deps.onChange();
  await deps.failpoints.hit('after-intent', step);
  return intended.value;
}

export async function recordSent(context: RunContext, run: Run, step: Step, sent: SendResult): Promise<Run> {
  const state = sent.kind === 'not-sent' ? 'failed' : sent.kind;
  const updated = await recordOutcome(context, run, step, {
    state,
    note: sent.note,
    exitCode: sent.exitCode,
    output: sent.output,
  });
  await context.deps.failpoints.hit('after-outcome', step);
  return updated;
}

interface StepOutcome {
  readonly state: 'done' | 'failed' | 'unknown';
  readonly note: StepNote;
  readonly exitCode?: number | null;
  readonly output?: string | null;
}

export async function recordOutcome(
  context: RunContext,
  run: Run,
  step: Step,
  { state, note, exitCode = null, output = null }: StepOutcome,
): Promise<Run> {
  const { deps, journal } = context;
  const at = journal.nowMs();
  const entry = journal.entry(
    `step-${state}`,
    { code: 'step-settled', id: step.id, member: step.member, note },
    {
      member: step.member,
      evidence: state === 'done' ? null : output,
      stateObservation: state === 'done' ? getStateObservation(run, step, at) : null,
    },
  );
  const before = requireStepRecord(run, step);
  const isFirstResult = before.state === 'started' && before.attempts === 1;
  const isRoutine = step.effect === 'read' && state === 'done' && isFirstResult && entry.state === undefined;
  const recorded = await deps.store.recordOutcome({
    run: context.id,
    step: step.id,
    member: step.member,
    state,
    at,
    exitCode,
    note,
    output,
    entries: isRoutine ? [] : [entry],
  });
  deps.onChange();
  return recorded;
}
