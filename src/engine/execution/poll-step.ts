/**
 * Follows a step whose work outlasts its call, such as an evacuation or a reboot, by repeating its read-only check.
 * Nothing is sent again here. An unreachable member is expected, so only the step's time limit ends the wait.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import type { StepNote } from '../../domain/timeline/run-details.ts';
import type { Run, StepState } from '../../domain/run/run.ts';
import { requireStepRecord, type Step } from '../../domain/run/steps.ts';
import { extendLease, hasLease } from '../lease/run-lease.ts';
import type { RunContext } from '../run-context.ts';
import { checkProgress, needsOperator, type ProgressResult } from '../send.ts';
import { recordOutcome } from './step-record.ts';

const POLL_INTERVAL_MS = 500;
/** A host that is booting refuses logins for a while, and frequent attempts could get Lockstep's address banned. */
const REFUSED_LOGIN_INTERVAL_MS = 5_000;
/** The lease is renewed when less than this remains. */
const MIN_LEASE_MS = 600_000;

interface PollResult {
  /** `started` means that the process is shutting down. `not-done` means that the member never began the step. */
  readonly kind: Exclude<StepState, 'pending'> | 'not-done';
  readonly run: Run;
}

/** Polls until the outcome is known, the limit has passed or an abort is requested, and records the outcome. */
export async function pollStep(context: RunContext, run: Run, step: Step, limitMs: number): Promise<PollResult> {
  const { deps, draining, journal } = context;
  const { state, startedAt } = requireStepRecord(run, step);
  // A restart of Lockstep does not extend the limit, but an operator's retry does.
  const elapsedMs = state === 'started' ? Math.max(0, deps.clock.nowMs() - (startedAt ?? 0)) : 0;
  const deadline = deps.clock.monotonicMs() + limitMs - elapsedMs;
  const record = async (to: 'done' | 'failed' | 'unknown', note: StepNote, output: string | null): Promise<Run> => {
    const recorded = await recordOutcome(context, run, step, { state: to, note, output });
    await deps.failpoints.hit('after-outcome', step);
    return recorded;
  };
  const finished = new Map<MemberName, ProgressResult>();
  while (!draining.aborted) {
    await deps.failpoints.hit('before-look', step);
    const { kind, note, output } = await checkProgress(context, step, finished);
    if (kind === 'done' || kind === 'failed') return { kind, run: await record(kind, note, output) };
    if (kind === 'not-done') return { kind, run: await record('unknown', { code: 'looked', look: note }, output) };
    if (needsOperator(note) || journal.read().abortRequestedBy !== null) {
      return { kind: 'unknown', run: await record('unknown', note, output) };
    }
    if (deps.clock.monotonicMs() >= deadline) {
      // A change may still complete, so it must be checked again before anything is sent.
      const to = step.effect === 'read' ? 'failed' : 'unknown';
      return { kind: to, run: await record(to, { code: 'limit', seconds: limitMs / 1000, last: note }, output) };
    }
    // A lost lease is handled before the next stage, because polling changes nothing.
    if (note.code === 'answer' && hasLease(context)) await extendLease(context, run, MIN_LEASE_MS);
    await deps.timers.sleep(note.code === 'login-refused' ? REFUSED_LOGIN_INTERVAL_MS : POLL_INTERVAL_MS, draining);
  }
  return { kind: 'started', run };
}
