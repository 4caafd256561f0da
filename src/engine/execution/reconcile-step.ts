/** A step whose outcome was lost: the member is asked whether it happened. Nothing is sent again from here. */
import type { Run, StepRecord } from '../../domain/run/run.ts';
import { verbOf } from '../../domain/plan/step-type.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import { execLimitMs, sendLook } from '../send.ts';
import type { RunContext } from '../run-context.ts';
import type { LookVerdict } from '../deps.ts';
import type { Step } from '../../domain/run/steps.ts';
import { recordOutcome } from './step-record.ts';

const LOOK_TRIES = 3;
const LOOK_PAUSE_MS = 3_000;
const WATCH_EVERY_MS = 5_000;

interface Lost {
  readonly kind: LookVerdict['kind'];
  readonly run: Run;
}

/**
 * The one path for a lost connection and for a crash. What is there already is done, whether or not its command still runs: nothing
 * is waited for. Else wait until the step's own limit has passed, so that nothing of it can run any longer, and look again. Then
 * `not-done` is conclusive; `unknown` waits for a person. A step that only reads may run twice at the same time, so its first look
 * decides; one that a second sending joins is watched until a look tells.
 */
export async function settleLost(context: RunContext, run: Run, step: Step, record: StepRecord): Promise<Lost> {
  const verdict = (await lookEarly(context, step, record)) ?? (await look(context, step));
  const { kind, note } = verdict;
  if (context.draining.aborted && kind !== 'done') return { kind: 'unknown', run };
  // After `not-done` the attempt is over: its record must not read as if it were still under way.
  if (kind === 'not-done' && record.state !== 'started') return { kind, run };
  const says = { code: kind === 'unknown' ? 'looked-in-vain' : 'looked', look: note } as const;
  return {
    kind,
    run: await recordOutcome(context, run, step, { state: kind === 'done' ? 'done' : 'unknown', note: says }),
  };
}

/** Null once the command can't run any longer and nothing was found before. */
async function lookEarly(
  context: RunContext,
  step: Step,
  { startedAt, attempts }: StepRecord,
): Promise<LookVerdict | null> {
  const { deps, draining } = context;
  // Converted once, so that a jump of the wall clock neither shortens nor prolongs the wait.
  const elapsed = Math.max(0, deps.clock.nowMs() - (startedAt ?? 0));
  const remaining = (step.effect === 'read' ? 0 : execLimitMs(context, step)) - elapsed;
  if (remaining <= 0) return null;
  const until = deps.clock.monotonicMs() + remaining;
  const verb = verbOf(VERBS, step);
  if (verb?.joins) return watch(context, step, until);
  // What an earlier sending left behind would be taken for the effect of this one.
  const isFirst = attempts === 1;
  if (isFirst && verb?.believedEarly && !draining.aborted) {
    const verdict = await lookOnce(context, step);
    if (verdict.kind === 'done') return verdict;
  }
  const left = until - deps.clock.monotonicMs();
  if (left > 0) await deps.timers.sleep(left, draining);
  return null;
}

/** A quarter of an hour is not waited for where the member says how far it is. Null when it never did. */
async function watch(context: RunContext, step: Step, until: number): Promise<LookVerdict | null> {
  const { deps, draining } = context;
  while (deps.clock.monotonicMs() < until && !draining.aborted) {
    const verdict = await lookOnce(context, step);
    if (verdict.kind !== 'unknown') return verdict;
    await deps.timers.sleep(WATCH_EVERY_MS, draining);
  }
  return null;
}

async function look(context: RunContext, step: Step): Promise<LookVerdict> {
  let last: LookVerdict = { kind: 'unknown', note: { code: 'unseen' } };
  for (let tries = 0; tries < LOOK_TRIES && !context.draining.aborted; tries += 1) {
    if (tries > 0) await context.deps.timers.sleep(LOOK_PAUSE_MS, context.draining);
    last = await lookOnce(context, step);
    if (last.kind !== 'unknown') return last;
  }
  return last;
}

async function lookOnce(context: RunContext, step: Step): Promise<LookVerdict> {
  await context.deps.failpoints.hit('before-look', step);
  return sendLook(context, step);
}
