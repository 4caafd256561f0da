/**
 * One step on one member: commit the intent, send, commit the outcome. Where the outcome is not known, look first. Owns that order and
 * the number of attempts.
 */
import type { Run, StepState } from '../../domain/run/run.ts';
import { sendStep } from '../send.ts';
import type { RunContext } from '../run-context.ts';
import { stepsOf, type RunStep, type Step, recordOf } from '../../domain/run/steps.ts';
import { recordIntent, recordSent, recordOutcome } from './step-record.ts';
import { settleLost } from './reconcile-step.ts';

/** How often one step may be sent; one that only reads, how often in a row by one process. */
const MAX_ATTEMPTS = 3;
const RECONNECT_PAUSE_MS = 3_000;

/** Those that are still to be done, in the order of the plan. */
export function stepsToDo({ again }: RunContext, run: Run): readonly RunStep[] {
  return stepsOf(run).filter((step) => step.record.state !== 'done' || again.has(step.key));
}

/** Side by side. True when each is done. */
export async function runSteps(context: RunContext, run: Run, steps: readonly RunStep[]): Promise<boolean> {
  const states = await Promise.all(steps.map((step) => runStep(context, run, step)));
  return states.every((state) => state === 'done');
}

/** What became of it: the state that is recorded. `started` or `pending` only while draining. */
async function runStep(context: RunContext, run: Run, { record, ...step }: RunStep): Promise<StepState> {
  const { state } = record;
  const told = context.again.delete(step.key);
  if ((state === 'done' || state === 'failed') && !told) return state;
  if (state !== 'started' && state !== 'unknown') return attempt(context, run, step, told);
  const lost = await settleLost(context, run, step, record);
  if (lost.kind !== 'not-done' && !(lost.kind === 'unknown' && told)) return lost.kind;
  return attempt(context, lost.run, step, told);
}

/** `told`: a person asked for it, or the plan's own rule does, so it is sent at least once more. */
async function attempt(context: RunContext, known: Run, step: Step, told: boolean): Promise<StepState> {
  let run = known;
  for (let tries = 0; ; tries += 1) {
    const { state, attempts } = recordOf(run, step);
    if (context.draining.aborted || (tries > 0 && run.abortRequestedBy !== null)) return state;
    const used = step.effect === 'read' ? tries : attempts;
    if (used >= MAX_ATTEMPTS && !(told && tries === 0)) return giveUp(context, run, step);
    const intended = await recordIntent(context, step);
    if (intended === null) {
      if (told && tries === 0) context.again.add(step.key);
      return state;
    }
    const { clock } = context.deps;
    const sentAt = clock.monotonicMs();
    const sent = await sendStep(context, run, step);
    await context.deps.failpoints.hit('after-exec', step);
    run = await recordSent(context, intended, step, sent);
    if (sent.kind === 'done' || sent.kind === 'failed') return sent.kind;
    if (sent.kind === 'not-sent') {
      if (!sent.retriable || tries + 1 >= MAX_ATTEMPTS) return 'failed';
      await context.deps.timers.sleep(RECONNECT_PAUSE_MS, context.draining);
      continue;
    }
    // A wall clock that jumped forward must not shorten the wait for a command that may still be running.
    const startedAt = clock.nowMs() - (clock.monotonicMs() - sentAt);
    const lost = await settleLost(context, run, step, { ...recordOf(run, step), startedAt });
    if (lost.kind !== 'not-done') return lost.kind;
    run = lost.run;
  }
}

async function giveUp(context: RunContext, run: Run, step: Step): Promise<StepState> {
  if (recordOf(run, step).state === 'failed') return 'failed';
  await recordOutcome(context, run, step, { state: 'failed', note: { code: 'attempts', attempts: MAX_ATTEMPTS } });
  return 'failed';
}
