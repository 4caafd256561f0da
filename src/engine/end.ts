/**
 * How a run stops: paused for a person, failed before it changed anything, or aborted. Owns what is told of it: why, what is
 * left, and what can be typed next.
 */
import { takesVerdict, type Run, type StepRecord } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import type { NewTimelineEntry } from '../domain/timeline/timeline.ts';
import { changesMember, verbOf } from '../domain/plan/verb.ts';
import { VERBS } from '../lxd/verbs/index.ts';
import { stepTitle } from '../words/plans/stages.ts';
import { leftBy } from '../domain/run/left-behind.ts';
import { removeOwnPatch } from './clean-up.ts';
import { findLost, keptOut } from './hold.ts';
import { leaveMembers } from './leave.ts';
import type { RunContext } from './context.ts';
import { stepsOf, type RunStep } from '../domain/run/steps.ts';

/** Its own unconsumed patch is removed first: a pause may last, and the file must not act meanwhile. */
export async function pauseRun(
  context: RunContext,
  why: readonly RunSays[],
  entries: readonly NewTimelineEntry[] = [],
): Promise<Run> {
  const { journal, id } = context;
  const run = await context.journal.read();
  const left = await leftOf(context, run);
  const next = nextOf(run);
  const explanation = [...why, ...left, ...keptOut(context), next];
  await context.deps.failpoints.hit('before-end');
  const moved = await journal.move({
    from: ['running'],
    to: 'paused',
    explanation,
    entries: [...entries, journal.entry('run-paused', [{ code: 'stands', run: id, as: 'paused' }, ...explanation])],
  });
  return moved.hasMoved ? abortIfAsked(context, moved.run, [...why, ...left]) : moved.run;
}

/** Null while the members are this run's: what happened while they were not is not this run's success. */
export async function pauseIfLost(context: RunContext, run: Run): Promise<Run | null> {
  const lost = await findLost(context, run);
  return lost.length === 0 ? null : pauseRun(context, lost);
}

/** `done` is offered only where there is something that a person could have seen to be done. */
function nextOf(run: Run): RunSays {
  return { code: 'decide', run: run.id, canBeDone: takesVerdict(run, { verdict: 'done', step: null, member: null }) };
}

/** Asked for while it was on its way to the pause: a run at rest has nobody else to honour that. */
async function abortIfAsked(context: RunContext, run: Run, known: readonly RunSays[]): Promise<Run> {
  const { journal } = context;
  if (run.abortRequestedBy === null) return run;
  const markers = await leaveMembers(context, run);
  const explanation = [abortedBy(run), ...known, ...markers, lookAt(run)];
  const moved = await journal.move({
    from: ['paused'],
    to: 'aborted',
    explanation,
    entries: [journal.entry('run-ended', [{ code: 'stands', run: run.id, as: 'aborted' }, ...explanation])],
  });
  return moved.run;
}

/**
 * A step did not succeed: `failed` when nothing was changed on any member, else a pause. What a person can clear in a moment, as an open
 * session, is a pause too: the approval goes on counting.
 */
export async function stopAtSteps(context: RunContext, run: Run, steps: readonly RunStep[]): Promise<Run> {
  const all = stepsOf(run);
  const tried = new Set(steps.map(({ key }) => key));
  const failing = all
    .filter(({ key, record }) => tried.has(key) && record.state !== 'done')
    .map(({ record }) => record);
  const hasChanged = all.some((step) => changesMember(VERBS, step) && step.record.attempts > 0);
  const why = failing.map((record) => whyOf(run, record));
  const mayClear = steps.some((step) => verbOf(VERBS, step)?.mayClear);
  if (mayClear || failing.some(({ state }) => state === 'unknown') || hasChanged) {
    return pauseRun(context, why);
  }
  const { journal } = context;
  const left = await leaveMembers(context, run);
  const explanation: readonly RunSays[] = [
    ...why,
    { code: 'nothing-changed' },
    ...left,
    { code: 'recover', cluster: run.cluster },
  ];
  const moved = await journal.move({
    from: ['running'],
    to: 'failed',
    explanation,
    entries: [journal.entry('run-ended', [{ code: 'stands', run: run.id, as: 'failed' }, ...explanation])],
  });
  return moved.run;
}

function whyOf({ plan }: Run, { id, member, state, note }: StepRecord): RunSays {
  return { code: 'step-open', id, member, title: stepTitle(plan, id), state, note };
}

function abortedBy({ abortRequestedBy: by }: Run): RunSays {
  return { code: 'aborted', by, when: 'under-way' };
}

function lookAt({ cluster }: Run): RunSays {
  return { code: 'look', cluster };
}

export async function abortRun(context: RunContext, run: Run): Promise<Run> {
  const { journal, id } = context;
  const left = [...(await leftOf(context, run)), ...(await leaveMembers(context, run))];
  const explanation = [abortedBy(run), ...left, lookAt(run)];
  const moved = await journal.move({
    from: ['running'],
    to: 'aborted',
    explanation,
    entries: [journal.entry('run-ended', [{ code: 'stands', run: id, as: 'aborted' }, ...explanation])],
  });
  return moved.run;
}

async function leftOf(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  return [...(await removeOwnPatch(context, run)), ...leftBy(run)];
}
