/** Carries an ending out: cleans up on the members, and commits the state with why, what is left, and what can be typed next. */
import { takesVerdict, type Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import type { NewTimelineEntry } from '../domain/timeline/timeline.ts';
import { leftBy } from '../domain/run/left-behind.ts';
import { removeOwnPatch } from './clean-up.ts';
import { keptOut } from './hold.ts';
import { leaveMembers } from './leave.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import { succeed } from './succeed.ts';
import { assertNever } from '../domain/base/assert-never.ts';

export async function endRun(context: RunContext, ending: Ending): Promise<Run> {
  switch (ending.kind) {
    case 'as-it-is':
      return ending.run;
    case 'paused':
      return pauseRun(context, ending.why);
    case 'end-missed':
      return pauseRun(context, ending.why, [context.journal.entry('verify-failed', ending.why)]);
    case 'aborted':
      return abortRun(context, ending.run, 'running', await leftOf(context, ending.run));
    case 'failed':
      return closeRun(context, ending.run, {
        from: 'running',
        to: 'failed',
        why: [...ending.why, { code: 'nothing-changed' }],
        next: 'recover',
      });
    case 'verified':
      return succeed(context, ending);
    default:
      return assertNever(ending);
  }
}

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
  // An abort may have been asked for on the way here. A run at rest has nobody else to honour it.
  const isAborted = moved.hasMoved && moved.run.abortRequestedBy !== null;
  return isAborted ? abortRun(context, moved.run, 'paused', [...why, ...left]) : moved.run;
}

/** `done` is offered only where there is something that a person could have seen to be done. */
function nextOf(run: Run): RunSays {
  return { code: 'decide', run: run.id, canBeDone: takesVerdict(run, { verdict: 'done', step: null, member: null }) };
}

async function leftOf(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  return [...(await removeOwnPatch(context, run)), ...leftBy(run)];
}

function abortRun(context: RunContext, run: Run, from: Closing['from'], known: readonly RunSays[]): Promise<Run> {
  const aborted: RunSays = { code: 'aborted', by: run.abortRequestedBy, when: 'under-way' };
  return closeRun(context, run, { from, to: 'aborted', why: [aborted, ...known], next: 'look' });
}

interface Closing {
  readonly from: 'running' | 'paused';
  readonly to: 'aborted' | 'failed';
  readonly why: readonly RunSays[];
  readonly next: 'look' | 'recover';
}

async function closeRun(context: RunContext, run: Run, { from, to, why, next }: Closing): Promise<Run> {
  const { journal } = context;
  const left = await leaveMembers(context, run);
  const explanation: readonly RunSays[] = [...why, ...left, { code: next, cluster: run.cluster }];
  const entries = [journal.entry('run-ended', [{ code: 'stands', run: run.id, as: to }, ...explanation])];
  return (await journal.move({ from: [from], to, explanation, entries })).run;
}
