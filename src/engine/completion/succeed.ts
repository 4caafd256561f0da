/** The end of a run that was verified: old backups go, the members are left, and one commit says how it went. */
import { vouchedFor } from '../../domain/run/manual-override.ts';
import { type Plan, restoresHealing } from '../../domain/plan/plan.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { startedSince } from '../../domain/verification/started.ts';
import { isSideRemark } from '../../domain/watch/assessment.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import type { Undone } from '../../ports/store.ts';
import { actOf, titleOf } from '../../messages/findings/index.ts';
import { followUpWords } from '../../messages/plans/index.ts';
import { mitigatedWords } from '../../messages/runs/end.ts';
import type { RunContext } from '../run-context.ts';
import { foundIn } from './remaining-findings.ts';
import { createJournal } from '../journal.ts';
import type { Seen } from '../reprobe.ts';
import { pruneBackups } from './prune-backups.ts';
import { phraseText } from '../../domain/common/rich-text.ts';
import { leftBy } from '../../domain/run/left-behind.ts';
import type { Verified } from '../outcome.ts';
import { leaveMembers } from './release-members.ts';

/** `accepted` where a person's word stands for a step: the end is as planned, and not all that was to lead there was seen. */
export async function succeed(context: RunContext, { run, baseline, seen }: Verified): Promise<Run> {
  const { diagnosis } = seen;
  const { journal, deps, id } = context;
  await deps.failpoints.hit('before-end');
  const seconds = Math.max(1, Math.round((deps.clock.nowMs() - (run.startedAt ?? run.createdAt)) / 1000));
  const kept = leftBy(run, { isEnding: true }).filter(
    ({ code }) => code === 'refreshes-held' || code === 'store-closed' || code === 'settings-left',
  );
  const holdsRefreshes = kept.some(({ code }) => code === 'refreshes-held');
  const vouched = vouchedFor(VERBS, run);
  const state = vouched.length === 0 ? 'succeeded' : 'accepted';
  const says = [...verifiedEnd(context, run, holdsRefreshes), ...besides({ ...run.plan, baseline }, seen), ...kept];
  // A member that was given up is sent nothing; the next run on all members removes what is due. Nor does an older backup go for one
  // that nobody saw.
  if (run.plan.givenUp === undefined && state === 'succeeded') await pruneBackups(context);
  const left = await leaveMembers(context, run);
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

/** What is good to know and no part of the verdict. */
function besides(plan: Plan, { observation, diagnosis }: Seen): readonly RunSays[] {
  const started = startedSince(plan.baseline, observation);
  return [
    ...(plan.healingS === undefined || !restoresHealing(plan)
      ? []
      : [{ code: 'healing-back', thresholdS: plan.healingS } as const]),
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
