/**
 * The verification at the end: probe, judge, wait, until all is as planned, or something is lost for good, or the time is over.
 * Success is never assumed from steps that went well.
 */
import { vouchedFor } from '../domain/run/persons-word.ts';
import type { Plan } from '../domain/plan/plan.ts';
import type { Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import {
  beginHistory,
  foldHistory,
  judgeEnd,
  verifyLimitMs,
  type Unmet,
  type VerifyHistory,
} from '../domain/verify/index.ts';
import { startedSince } from '../domain/verify/started.ts';
import { isSideRemark } from '../domain/watch/sight.ts';
import { VERBS } from '../lxd/verbs/index.ts';
import type { Undone } from '../ports/store.ts';
import { actOf, titleOf } from '../words/findings/index.ts';
import { followUpWords } from '../words/plans/index.ts';
import { mitigatedWords } from '../words/runs/end.ts';
import type { RunContext } from './context.ts';
import { foundIn } from './found.ts';
import { abortRun, pauseIfLost, pauseRun, stopAtSteps } from './end.ts';
import { createJournal } from './journal.ts';
import { giveBack, hasOutlived, hold, VERIFY_NEED_MS } from './hold.ts';
import { lookAgain, type Seen } from './look-again.ts';
import { pruneBackups } from './prune.ts';
import { findStart } from './start-record.ts';
import { phraseText } from '../domain/base/phrase.ts';
import { leftBy } from '../domain/run/left-behind.ts';
import { stepsToDo, runSteps } from './step.ts';

/** Between two looks while members come up. */
const PROBE_EVERY_MS = 2_000;
/** Once all are ready only heartbeats are waited for: what a look comes late is time that a person waits for the last word. */
const PROBE_READY_MS = 500;
/** Time for the members to be ready at all, once every step is done. */
const READY_LIMIT_MS = 60_000;
const SHOWN_UNMET = 5;

export async function finish(context: RunContext, run: Run): Promise<Run> {
  const { deps, draining } = context;
  await deps.failpoints.hit('before-verify');
  const start = await findStart(deps.store, run);
  const plan = { ...run.plan, baseline: start.baseline };
  const begun = deps.clock.nowMs();
  let history = beginHistory(start);
  for (;;) {
    const now = await context.journal.read();
    if (draining.aborted) return now;
    if (now.abortRequestedBy !== null) return abortRun(context, now);
    const seen = await lookAgain(context);
    history = foldHistory(history, seen.observation, seen.diagnosis, plan.baseline.targets);
    // Such as automatic healing, which goes back when every member serves and never before.
    const due = stepsToDo(context, now).filter(({ stage }) => stage.after === 'verify');
    const { met, unmet } = judgeEnd({ verbs: VERBS, plan, ...seen, history, settingsAreBack: due.length === 0 });
    if (met && due.length === 0)
      return (
        (await pauseIfLost(context, now)) ??
        succeed(context, now, { known: besides(plan, seen), diagnosis: seen.diagnosis })
      );
    if (met) {
      const { refused } = await hold(context, run, VERIFY_NEED_MS);
      if (refused.length > 0) return pauseRun(context, refused);
      // Verified so far; what is put back now is asked for by the next look.
      if (await runSteps(context, now, due)) continue;
      const after = await context.journal.read();
      if (draining.aborted || after.abortRequestedBy !== null || hasOutlived(context)) continue;
      return stopAtSteps(context, after, due);
    }
    if (unmet.some(({ lasting }) => lasting) || isOver(context, history, begun, seen)) return giveUp(context, unmet);
    const pause = history.allReadyAt === null ? PROBE_EVERY_MS : PROBE_READY_MS;
    if ((await deps.timers.sleep(pause, draining)) === 'aborted') return context.journal.read();
  }
}

function isOver({ deps }: RunContext, history: VerifyHistory, begun: number, { observation }: Seen): boolean {
  const now = deps.clock.nowMs();
  if (history.allReadyAt === null) return now - begun > READY_LIMIT_MS;
  return now - history.allReadyAt > verifyLimitMs(observation);
}

/** What is good to know and no part of the verdict. */
function besides(plan: Plan, { observation, diagnosis }: Seen): readonly RunSays[] {
  const started = startedSince(plan.baseline, observation);
  return [
    ...(plan.healingS === undefined ? [] : [{ code: 'healing-back', thresholdS: plan.healingS } as const]),
    ...(started.length === 0 ? [] : [{ code: 'instances-started', started } as const]),
    ...stillOpen(plan, diagnosis),
  ];
}

/** A run can end as planned and leave the cluster out of step, as `sql-live` does on different binaries: then another one is due. */
function stillOpen({ givenUp }: Plan, { findings }: Seen['diagnosis']): readonly RunSays[] {
  const open = findings.find(({ kind, severity }) => severity !== 'info' && !isSideRemark(kind));
  if (open === undefined || givenUp !== undefined) return [];
  const { command } = open.way;
  return [
    {
      code: 'not-in-step',
      title: titleOf(open),
      next: phraseText(actOf(open)),
      ...(command === null ? {} : { command }),
    },
  ];
}

interface Ended {
  /** What else is known of the cluster. */
  readonly known: readonly RunSays[];
  readonly diagnosis: Seen['diagnosis'];
}

/** `accepted` where a person's word stands for a step: the end is as planned, and not all that was to lead there was seen. */
async function succeed(context: RunContext, run: Run, { known, diagnosis }: Ended): Promise<Run> {
  const { journal, deps, id } = context;
  await deps.failpoints.hit('before-end');
  const seconds = Math.max(1, Math.round((deps.clock.nowMs() - (run.startedAt ?? run.createdAt)) / 1000));
  const kept = leftBy(run).filter(({ code }) => code === 'refreshes-held');
  const vouched = vouchedFor(VERBS, run);
  const state = vouched.length === 0 ? 'succeeded' : 'accepted';
  const says = [...verifiedEnd(context, run, kept.length > 0), ...known, ...kept];
  // A member that was given up is sent nothing; the next run on all members removes what is due. Nor does an older backup go for one
  // that nobody saw.
  if (run.plan.givenUp === undefined && state === 'succeeded') await pruneBackups(context);
  const left = await giveBack(context, run);
  const undone = run.plan.undoes === undefined ? null : await deps.store.findRun(run.plan.undoes.run);
  const moved = await journal.move({
    from: ['running'],
    to: state,
    explanation: vouched.length === 0 ? null : [...vouched, foundIn(diagnosis.findings)],
    // The harm is over; whether the matter is closed is for a person, or for the watch, to say.
    mitigates: isInStep(diagnosis) ? mitigatedWords(id, state) : null,
    undoes: undone === null ? null : undoneBy(context, undone),
    entries: [
      ...left.map((one) => journal.entry('note', one)),
      journal.entry('verified', says),
      journal.entry('run-ended', [{ code: 'ended', run: id, as: state, seconds }, ...says, ...vouched]),
    ],
  });
  if (undone !== null) await createJournal(deps, undone).publish();
  return moved.run;
}

/** Not an end without what is left to a person. */
function verifiedEnd({ cluster }: RunContext, { plan }: Run, holdsRefreshes: boolean): readonly RunSays[] {
  const ready = plan.baseline.targets.length;
  if (ready === 0) return [{ code: 'only-file-gone' }];
  const { givenUp } = plan;
  const without = givenUp?.member ?? null;
  const says: RunSays = { code: 'verified', ready, all: cluster.members.length, without, holdsRefreshes };
  return givenUp === undefined ? [says] : [says, { code: 'text', text: followUpWords(givenUp) }];
}

/** Nothing is left that keeps a member from serving; warnings may be. */
function isInStep({ findings }: Seen['diagnosis']): boolean {
  return findings.every(({ severity }) => severity !== 'critical');
}

/** What becomes of the run that this one undid. */
function undoneBy({ deps, id }: RunContext, undone: Run): Undone {
  const explanation: readonly RunSays[] = [{ code: 'undone', by: id }];
  const says: readonly RunSays[] = [{ code: 'stands', run: undone.id, as: 'rolled-back' }, ...explanation];
  return { run: undone.id, explanation, entries: [createJournal(deps, undone).entry('run-ended', says)] };
}

async function giveUp(context: RunContext, unmet: readonly Unmet[]): Promise<Run> {
  // Beside what is lost for good, what only had no time yet would read like more trouble.
  const lasting = unmet.filter((one) => one.lasting);
  const named = lasting.length > 0 ? lasting : unmet;
  const shown = named.slice(0, SHOWN_UNMET);
  const more = named.length - shown.length;
  const why: readonly RunSays[] = [
    { code: 'end-missed' },
    ...shown.map((one): RunSays => ({ code: 'unmet', unmet: one })),
    ...(more > 0 ? [{ code: 'more', count: more } as const] : []),
  ];
  return pauseRun(context, why, [context.journal.entry('verify-failed', why)]);
}
