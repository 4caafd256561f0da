/**
 * The one thing that is undone unattended: a patch file of this run that LXD has not taken. Uses the approved text of the plan's
 * own `remove-patch` step, which touches nothing but a file with this run's mark, and looks before it sends that. Waits until no
 * command of this run can write the file any more: after a crash it may be under way still. Says what is left when it can't.
 */
import type { PlanStep } from '../domain/plan/plan.ts';
import type { Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import { execLimitMs, sendLook, sendStep } from './send.ts';
import type { RunContext } from './context.ts';
import { stepsOf, type RunStep } from '../domain/run/steps.ts';

/** What may be left. That a file is gone is noted in the timeline alone: in the reason of a pause it reads like a fault. */
export async function removeOwnPatch(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  const steps = stepsOf(run);
  const written = steps.filter(({ call, record }) => call.kind === 'write-patch' && record.attempts > 0);
  const removing = steps
    .filter(({ call }) => call.kind === 'remove-patch')
    .flatMap((step) => {
      const writing = written.find(({ member }) => member === step.member);
      return writing === undefined ? [] : [removeOn(context, run, step, writing)];
    });
  return (await Promise.all(removing)).flat();
}

async function removeOn(context: RunContext, run: Run, step: PlanStep, writing: RunStep): Promise<readonly RunSays[]> {
  const { journal } = context;
  await outlast(context, writing);
  // A process that died on its way to the pause may have been here before.
  const seen = await sendLook(context, step);
  const sent = seen.kind === 'done' ? { ...seen, output: null } : await sendStep(context, run, step);
  const about = { run: run.id, member: step.member };
  const says: RunSays =
    sent.kind === 'done' ? { code: 'patch-gone', ...about } : { code: 'patch-unsure', ...about, why: sent.note };
  await journal.note([journal.entry('note', says, { member: step.member, evidence: sent.output })]);
  return sent.kind === 'done' ? [] : [says];
}

/** Only a sending without a known outcome can still be under way; nothing of it outlives its own limit. */
async function outlast(context: RunContext, step: RunStep): Promise<void> {
  const { deps, draining } = context;
  const { state, startedAt } = step.record;
  if (state !== 'started' && state !== 'unknown') return;
  const left = (startedAt ?? 0) + execLimitMs(context, step) - deps.clock.nowMs();
  if (left > 0) await deps.timers.sleep(left, draining);
}
