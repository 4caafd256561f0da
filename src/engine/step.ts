/**
 * One step on one member: commit the intent, send, commit the outcome. Where the outcome is not known, look; that something is
 * missing counts only once the command can't run any longer. Owns that order and the number of attempts; never sends twice blindly.
 */
import type { Run, StepState, StepRecord } from '../domain/run/run.ts';
import type { StepSays } from '../domain/says/step.ts';
import { sightingOf } from '../domain/run/sighting.ts';
import { verbOf } from '../domain/plan/verb.ts';
import { VERBS } from '../lxd/verbs/index.ts';
import { execLimitMs, sendLook, sendStep, type Sent } from './send.ts';
import type { RunContext } from './context.ts';
import type { LookVerdict } from './deps.ts';
import { hasOutlived } from './hold.ts';
import { stepsOf, type RunStep } from '../domain/run/steps.ts';

/** How often one step may be sent. */
const MAX_ATTEMPTS = 3;
const LOOK_TRIES = 3;
const LOOK_PAUSE_MS = 3_000;
const RECONNECT_PAUSE_MS = 3_000;

const WATCH_EVERY_MS = 5_000;

/** Those that are still to be done, in the order of the plan. */
export function stepsToDo({ again }: RunContext, run: Run): readonly RunStep[] {
  return stepsOf(run).filter((step) => step.record.state !== 'done' || again.has(step.key));
}

/** Side by side. True when each is done. */
export async function runSteps(context: RunContext, run: Run, steps: readonly RunStep[]): Promise<boolean> {
  const states = await Promise.all(steps.map((step) => runStep(context, run, step)));
  return states.every((state) => state === 'done');
}

/** A step without its record, which each commit outdates: that is asked of the run which the commit returned. */
type Step = Omit<RunStep, 'record'>;

function recordOf(run: Run, step: Step): StepRecord {
  const found = run.steps.find(({ id, member }) => id === step.id && member === step.member);
  if (found === undefined) throw new Error(`run ${run.id} has no record of ${step.key}`);
  return found;
}

/** What became of it: the state that is recorded. `started` or `pending` only while draining. */
async function runStep(context: RunContext, run: Run, step: Step): Promise<StepState> {
  const { state } = recordOf(run, step);
  const told = context.again.delete(step.key);
  if ((state === 'done' || state === 'failed') && !told) return state;
  if (state !== 'started' && state !== 'unknown') return attempt(context, run, step, told);
  const lost = await settleLost(context, run, step);
  if (lost.kind !== 'not-done' && !(lost.kind === 'unknown' && told)) return lost.kind;
  return attempt(context, lost.run, step, told);
}

/** `told`: a person asked for it, or the plan's own rule does, so it is sent at least once more. */
async function attempt(context: RunContext, known: Run, step: Step, told: boolean): Promise<StepState> {
  let run = known;
  for (let tries = 0; ; tries += 1) {
    const { state, attempts } = recordOf(run, step);
    if (context.draining.aborted || (tries > 0 && run.abortRequestedBy !== null)) return state;
    if (attempts >= MAX_ATTEMPTS && !(told && tries === 0)) return giveUp(context, run, step);
    const intended = await intend(context, step);
    if (intended === null) {
      if (told && tries === 0) context.again.add(step.key);
      return state;
    }
    const sent = await sendStep(context, run, step);
    await context.deps.failpoints.hit('after-exec');
    run = await settle(context, intended, step, sent);
    if (sent.kind === 'done' || sent.kind === 'failed') return sent.kind;
    if (sent.kind === 'not-sent') {
      if (!sent.retriable || tries + 1 >= MAX_ATTEMPTS) return 'failed';
      await context.deps.timers.sleep(RECONNECT_PAUSE_MS, context.draining);
      continue;
    }
    const lost = await settleLost(context, run, step);
    if (lost.kind !== 'not-done') return lost.kind;
    run = lost.run;
  }
}

/** Null when an abort was asked for, or the markers' time is over: then nothing begins. */
async function intend(context: RunContext, step: Step): Promise<Run | null> {
  const { deps, journal } = context;
  await deps.failpoints.hit('before-intent');
  if (hasOutlived(context)) return null;
  const at = deps.clock.nowMs();
  const entries = [
    journal.entry('step-started', { code: 'step-sent', id: step.id, member: step.member }, { member: step.member }),
  ];
  const intended = await deps.store.recordIntent({ run: context.id, step: step.id, member: step.member, at, entries });
  if (!intended.ok) return null;
  deps.onChange();
  await deps.failpoints.hit('after-intent');
  return intended.value;
}

async function settle(context: RunContext, run: Run, step: Step, sent: Sent): Promise<Run> {
  const state = sent.kind === 'not-sent' ? 'failed' : sent.kind;
  const settled = await record(context, run, step, {
    state,
    note: sent.note,
    exitCode: sent.exitCode,
    output: sent.output,
  });
  await context.deps.failpoints.hit('after-outcome');
  return settled;
}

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
async function settleLost(context: RunContext, run: Run, step: Step): Promise<Lost> {
  const { state, startedAt } = recordOf(run, step);
  const limit = step.effect === 'read' ? 0 : execLimitMs(context, step);
  const verdict = (await lookEarly(context, run, step, (startedAt ?? 0) + limit)) ?? (await look(context, step));
  const { kind, note } = verdict;
  if (context.draining.aborted && kind !== 'done') return { kind: 'unknown', run };
  // After `not-done` the attempt is over: its record must not read as if it were still under way.
  if (kind === 'not-done' && state !== 'started') return { kind, run };
  const says = { code: kind === 'unknown' ? 'looked-in-vain' : 'looked', look: note } as const;
  return { kind, run: await record(context, run, step, { state: kind === 'done' ? 'done' : 'unknown', note: says }) };
}

/** Null once the command can't run any longer and nothing was found before. */
async function lookEarly(context: RunContext, run: Run, step: Step, until: number): Promise<LookVerdict | null> {
  const { deps, draining } = context;
  if (until <= deps.clock.nowMs()) return null;
  const verb = verbOf(VERBS, step);
  if (verb?.joins) return watch(context, step, until);
  // What an earlier sending left behind would be taken for the effect of this one.
  const isFirst = recordOf(run, step).attempts === 1;
  if (isFirst && verb?.believedEarly && !draining.aborted) {
    await deps.failpoints.hit('before-look');
    const verdict = await sendLook(context, step);
    if (verdict.kind === 'done') return verdict;
  }
  const left = until - deps.clock.nowMs();
  if (left > 0) await deps.timers.sleep(left, draining);
  return null;
}

/** A quarter of an hour is not waited for where the member says how far it is. Null when it never did. */
async function watch(context: RunContext, step: Step, until: number): Promise<LookVerdict | null> {
  const { deps, draining } = context;
  while (deps.clock.nowMs() < until && !draining.aborted) {
    await deps.failpoints.hit('before-look');
    const verdict = await sendLook(context, step);
    if (verdict.kind !== 'unknown') return verdict;
    await deps.timers.sleep(WATCH_EVERY_MS, draining);
  }
  return null;
}

async function look(context: RunContext, step: Step): Promise<LookVerdict> {
  let last: LookVerdict = { kind: 'unknown', note: { code: 'unseen' } };
  for (let tries = 0; tries < LOOK_TRIES && !context.draining.aborted; tries += 1) {
    if (tries > 0) await context.deps.timers.sleep(LOOK_PAUSE_MS, context.draining);
    await context.deps.failpoints.hit('before-look');
    last = await sendLook(context, step);
    if (last.kind !== 'unknown') return last;
  }
  return last;
}

async function giveUp(context: RunContext, run: Run, step: Step): Promise<StepState> {
  if (recordOf(run, step).state === 'failed') return 'failed';
  await record(context, run, step, { state: 'failed', note: { code: 'attempts', attempts: MAX_ATTEMPTS } });
  return 'failed';
}

interface Came {
  readonly state: 'done' | 'failed' | 'unknown';
  readonly note: StepSays;
  readonly exitCode?: number | null;
  readonly output?: string | null;
}

async function record(
  context: RunContext,
  run: Run,
  step: Step,
  { state, note, exitCode = null, output = null }: Came,
): Promise<Run> {
  const { deps, journal } = context;
  const at = deps.clock.nowMs();
  const entry = journal.entry(
    `step-${state}`,
    { code: 'step-settled', id: step.id, member: step.member, note },
    {
      member: step.member,
      evidence: state === 'done' ? null : output,
      sighting: state === 'done' ? sightingOf(VERBS, run, step, at) : null,
    },
  );
  const recorded = await deps.store.recordOutcome({
    run: context.id,
    step: step.id,
    member: step.member,
    state,
    at,
    exitCode,
    note,
    output,
    entries: [entry],
  });
  await journal.publish();
  return recorded;
}
