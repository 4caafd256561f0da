/**
 * What an earlier process left is taken up by itself only while it is still that run's turn: within the deadline of its markers, inside
 * of the change window, and by a store that knows all that was done. Anything else waits for a person, with what was done and what not.
 */
import type { Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import { verbOf } from '../domain/plan/verb.ts';
import { VERBS } from '../lxd/verbs/index.ts';
import { stageTitle } from '../words/plans/stages.ts';
import { missedStart } from './appointment.ts';
import type { RunContext } from './context.ts';
import { pauseRun } from './end.ts';
import { findDeadline, hold, standAside, START_NEED_MS } from './hold.ts';
import { sendLook } from './send.ts';
import { outsideWindow } from './window.ts';
import { work } from './work.ts';
import { stepsOf } from '../domain/run/steps.ts';

/** Automatic resumes after a crash; the next one waits for a person. */
const MOST_RESUMES = 3;

export interface TakeUp {
  /** Why the store may be an earlier copy of itself; null when nothing speaks for that. */
  readonly doubt: RunSays | null;
}

export async function takeUpRunning(context: RunContext, run: Run, { doubt }: TakeUp): Promise<Run> {
  const { journal } = context;
  const first = (await whyNotByItself(context, run)) ?? doubt;
  const why = first === null ? await whyNotOnMembers(context, run) : [first];
  if (why.length > 0) return pauseRun(context, [...why, progressOf(run)]);
  const open = run.steps.filter(({ state }) => state === 'started' || state === 'unknown').length;
  const moved = await journal.move({
    from: ['running'],
    to: 'running',
    countResume: true,
    entries: [journal.entry('run-resumed', { code: 'taken-up', run: run.id, open })],
  });
  return moved.hasMoved ? work(context) : moved.run;
}

/**
 * An approval counts for now: past its time or outside the window it has to be asked for again; the rest is asked at every start. One that
 * was given for a later moment counts until then.
 */
export async function takeUpApproved(
  context: RunContext,
  run: Run,
  { doubt }: TakeUp,
  go: () => Promise<Run>,
): Promise<Run> {
  const { deps, journal, cluster } = context;
  const isLate = run.plan.startsAt === undefined && deps.clock.nowMs() >= run.expiresAt;
  const reason: RunSays | null = isLate ? { code: 'approval-expired' } : (whyNotStarted(context, run) ?? doubt);
  if (reason === null) return go();
  const explanation: readonly RunSays[] = [
    reason,
    { code: 'nothing-changed' },
    { code: 'draft-again', cluster: cluster.name, strategy: run.strategy },
  ];
  const moved = await journal.move({
    from: ['approved'],
    to: isLate ? 'expired' : 'stale',
    explanation,
    entries: [
      journal.entry(isLate ? 'expired' : 'run-stale', [
        { code: 'stands', run: run.id, as: 'never-started' },
        ...explanation,
      ]),
    ],
  });
  return moved.run;
}

/** Of one that is to start later, what is known already: its people hear it now, and not in the night. */
function whyNotStarted(context: RunContext, run: Run): RunSays | null {
  const { clock, codeVersion } = context.deps;
  if (run.plan.startsAt === undefined) return outsideWindow(context, run);
  const missed = missedStart(run, clock.nowMs());
  if (missed !== null || run.codeVersion === codeVersion) return missed;
  return { code: 'other-version', did: 'drafted', by: run.codeVersion, now: codeVersion };
}

async function whyNotByItself(context: RunContext, run: Run): Promise<RunSays | null> {
  const { deps } = context;
  if (run.codeVersion !== deps.codeVersion) {
    return { code: 'other-version', did: 'begun', by: run.codeVersion, now: deps.codeVersion };
  }
  if (run.resumes >= MOST_RESUMES) return { code: 'often-stopped', times: run.resumes };
  const until = await findDeadline(deps.store, run);
  if (until <= deps.clock.nowMs()) return { code: 'long-down', until };
  return outsideWindow(context, run);
}

/** What the members know and this store does not: then it is an earlier copy, or somebody else has gone on. */
async function whyNotOnMembers(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  const { refused, placed } = await hold(context, run, START_NEED_MS);
  if (refused.length > 0) return refused;
  const hasMore = run.steps.some(({ state }) => state !== 'done');
  // A process may have died between giving them back at the end and recording that end.
  if (placed.length > 0 && hasMore) return standAside(context, run, placed);
  const unsent = stepsOf(run).filter((step) => verbOf(VERBS, step)?.leavesTraces && step.record.attempts === 0);
  const looks = await Promise.all(unsent.map((step) => sendLook(context, step)));
  const known = unsent.find((_step, index) => looks[index]?.kind === 'done');
  return known === undefined ? [] : [{ code: 'unknown-traces', id: known.id, member: known.member }];
}

function progressOf({ plan, steps }: Run): RunSays {
  const titles = (isIt: (states: readonly string[]) => boolean): readonly string[] =>
    plan.stages
      .filter((stage) =>
        isIt(steps.filter(({ id }) => stage.steps.some((step) => step.id === id)).map(({ state }) => state)),
      )
      .map((stage) => stageTitle(plan, stage));
  return {
    code: 'progress',
    done: titles((states) => states.every((state) => state === 'done')),
    ahead: titles((states) => states.every((state) => state === 'pending')),
  };
}
