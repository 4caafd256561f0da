/**
 * The one thing that is undone unattended: a patch file of this run that LXD has not taken. Uses the approved text of the plan's
 * own `remove-patch` step, which touches nothing but a file with this run's mark, and looks before it sends that. Waits until no
 * command of this run can write the file any more: after a crash it may be under way still. Says what is left when it can't.
 */
import type { PlanStep } from '../domain/plan/plan.ts';
import type { Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import { execLimitMs, recordOf, textOf, type RunContext } from './context.ts';
import { sendLook, sendStep } from './send.ts';

/** What may be left. That a file is gone is noted in the timeline alone: in the reason of a pause it reads like a fault. */
export async function removeOwnPatch(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  const written = stepsOf(run, 'write-patch').filter((step) => recordOf(run, step).attempts > 0);
  const removing = stepsOf(run, 'remove-patch').flatMap((step) => {
    const writing = written.find(({ member }) => member === step.member);
    return writing === undefined ? [] : [removeOn(context, run, step, writing)];
  });
  return (await Promise.all(removing)).flat();
}

async function removeOn(context: RunContext, run: Run, step: PlanStep, writing: PlanStep): Promise<readonly RunSays[]> {
  const { journal } = context;
  await outlast(context, run, writing);
  // A process that died on its way to the pause may have been here before.
  const seen = await sendLook(context, step);
  const sent = seen.kind === 'done' ? { ...seen, output: null } : await sendStep(context, step, textOf(run, step));
  const about = { run: run.id, member: step.member };
  const says: RunSays =
    sent.kind === 'done' ? { code: 'patch-gone', ...about } : { code: 'patch-unsure', ...about, why: sent.note };
  await journal.note([journal.entry('note', says, { member: step.member, evidence: sent.output })]);
  return sent.kind === 'done' ? [] : [says];
}

/** Only a sending without a known outcome can still be under way; nothing of it outlives its own limit. */
async function outlast(context: RunContext, run: Run, step: PlanStep): Promise<void> {
  const { deps, draining } = context;
  const { state, startedAt } = recordOf(run, step);
  if (state !== 'started' && state !== 'unknown') return;
  const left = (startedAt ?? 0) + execLimitMs(context, step) - deps.clock.nowMs();
  if (left > 0) await deps.timers.sleep(left, draining);
}

/** What the run set and did not take back: a hold on refreshes. One that was sent and never answered for may be there or not. */
export function holdLeftBy(run: Run): readonly RunSays[] {
  const released = stepsOf(run, 'release-hold')
    .filter((step) => recordOf(run, step).state === 'done')
    .map(({ member }) => member);
  const sent = stepsOf(run, 'hold-refreshes').filter(
    (step) => recordOf(run, step).attempts > 0 && !released.includes(step.member),
  );
  return [true, false].flatMap((isSure): readonly RunSays[] => {
    const steps = sent.filter((step) => (recordOf(run, step).state === 'done') === isSure);
    return steps.length === 0 ? [] : [{ code: 'refreshes-held', members: steps.map(({ member }) => member), isSure }];
  });
}

/** That automatic healing was switched off by this run and not put back: while members look offline nobody but a person may. */
function healingLeftBy(run: Run): readonly RunSays[] {
  const threshold = run.plan.healingS;
  const back = stepsOf(run, 'healing-back');
  if (threshold === undefined || back.every((step) => recordOf(run, step).state === 'done')) return [];
  const setting = [...stepsOf(run, 'healing-off'), ...stepsOf(run, 'write-patch')];
  if (setting.every((step) => recordOf(run, step).attempts === 0)) return [];
  return [{ code: 'healing-left-off', thresholdS: threshold }];
}

/** Some members have the new LXD and others not: those wait for these, and a person decides which way all go. */
function splitLeftBy(run: Run): readonly RunSays[] {
  const installing = stepsOf(run, 'install-staged');
  const isThere = (step: PlanStep): boolean => recordOf(run, step).state === 'done';
  const have = installing.filter(isThere).map(({ member }) => member);
  const lack = installing.filter((step) => !isThere(step)).map(({ member }) => member);
  const { cluster, rollback } = run.plan;
  const before = typeof rollback === 'string' || rollback.code !== 'old-file' ? [] : rollback.before;
  const revision = before.find((one) => one.revision !== null)?.revision ?? null;
  return have.length === 0 || lack.length === 0 ? [] : [{ code: 'upgrade-split', cluster, have, lack, revision }];
}

/** For an end without a worker: what a paused run leaves behind. */
export function leftBy(run: Run): readonly RunSays[] {
  return [...holdLeftBy(run), ...healingLeftBy(run), ...splitLeftBy(run)];
}

export function stepsOf(run: Run, kind: PlanStep['call']['kind']): readonly PlanStep[] {
  return run.plan.stages.flatMap(({ steps }) => steps.filter(({ call }) => call.kind === kind));
}
