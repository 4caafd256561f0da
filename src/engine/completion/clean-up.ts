/**
 * What is undone unattended: a patch file of this run that LXD has not taken, and what an upgrade has prepared. Only the approved texts
 * of the plan's own `remove-patch` and `tidy-upgrade` are sent. The first touches nothing but a file with this run's mark.
 */
import type { PlanStep } from '../../domain/plan/step.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { execLimitMs, type Sent, sendCleanup, sendLook } from '../send.ts';
import { isPartlyInstalled, leftByTidying } from '../../domain/run/left-behind.ts';
import { KEEP_STORE_CLOSED } from '../../lxd/shell/store.ts';
import type { RunContext } from '../run-context.ts';
import { stepsOf, type RunStep } from '../../domain/run/steps.ts';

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
  const sent = await sendUnlessDone(context, run, step);
  const about = { run: run.id, member: step.member };
  const says: RunSays =
    sent.kind === 'done' ? { code: 'patch-gone', ...about } : { code: 'patch-unsure', ...about, why: sent.note };
  await journal.note([journal.entry('note', says, { member: step.member, evidence: sent.output })]);
  return sent.kind === 'done' ? [] : [says];
}

/** After a crash the file may still be on its way. Only a sending without a known outcome can be, and only until its limit. */
async function outlast(context: RunContext, step: RunStep): Promise<void> {
  const { deps, draining } = context;
  const { state, startedAt } = step.record;
  if (state !== 'started' && state !== 'unknown') return;
  const left = (startedAt ?? 0) + execLimitMs(context, step) - deps.clock.nowMs();
  if (left > 0) await deps.timers.sleep(left, draining);
}

/** Puts back what an upgrade has prepared and not tidied up. Says where that failed. */
export async function tidyUpgrade(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  const steps = stepsOf(run);
  const prepared = steps
    .filter(({ call, record }) => call.kind === 'prepare-upgrade' && record.attempts > 0)
    .map(({ member }) => member);
  const due = steps.filter(
    ({ call, record, member }) => call.kind === 'tidy-upgrade' && record.state !== 'done' && prepared.includes(member),
  );
  const settings = isPartlyInstalled(run) ? KEEP_STORE_CLOSED : '';
  const tidied = await Promise.all(
    due.map(async (step) => ({ member: step.member, ...(await sendUnlessDone(context, run, step, settings)) })),
  );
  const left = tidied.filter(({ kind }) => kind !== 'done').map(({ member }) => member);
  return [...(left.length === 0 ? [] : [{ code: 'upgrade-left', members: left } as const]), ...leftByTidying(tidied)];
}

/** A process that died on its way to the end may have been here before. */
async function sendUnlessDone(
  context: RunContext,
  run: Run,
  step: PlanStep,
  settings: string = '',
): Promise<Pick<Sent, 'kind' | 'note' | 'output'>> {
  const seen = await sendLook(context, step);
  return seen.kind === 'done'
    ? { kind: 'done', note: seen.note, output: null }
    : sendCleanup(context, run, step, settings);
}
