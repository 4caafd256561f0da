/**
 * Automatic cleanup on the members: removes the run's unconsumed patch file and its copied files, reverts upgrade
 * preparations, and releases the lease. The only steps sent are the plan's own approved `remove-patch`, `defer-healing`
 * and `tidy-upgrade` steps. A patch file is deleted only if it has this run's header.
 */
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { isPartlyInstalled, listCleanupLeftovers, listPreparedMembers } from '../../domain/run/unreverted-changes.ts';
import type { Run } from '../../domain/run/run.ts';
import { listRunSteps, mayHaveRun, type RunStep } from '../../domain/run/steps.ts';
import type { CallArguments } from '../../lxd/call.ts';
import { releaseLease } from '../lease/run-lease.ts';
import { stopTimers } from '../lease/upgrade-timers.ts';
import type { RunContext } from '../run-context.ts';
import {
  computeExecTimeoutMs,
  type SendResult,
  sendCleanup,
  checkPostcondition,
  removeTransferFiles,
} from '../send.ts';

/**
 * Removes the run's patch files and returns a warning for each that may remain. A successful removal is recorded only
 * in the timeline, because it would look like an error in a pause reason.
 */
export async function removeOwnPatch(context: RunContext, run: Run): Promise<readonly RunEvent[]> {
  const steps = listRunSteps(run);
  const written = steps.filter(({ call, record }) => call.kind === 'write-patch' && mayHaveRun(record));
  const removing = steps
    .filter(({ call }) => call.kind === 'remove-patch')
    .flatMap((step) => {
      const writing = written.find(({ member }) => member === step.member);
      return writing === undefined ? [] : [removePatchOnMember(context, run, step, writing)];
    });
  return (await Promise.all(removing)).flat();
}

async function removePatchOnMember(
  context: RunContext,
  run: Run,
  step: RunStep,
  writing: RunStep,
): Promise<readonly RunEvent[]> {
  const { journal } = context;
  await waitForStepTimeout(context, writing);
  const sent = await sendUnlessDone(context, run, step);
  const about = { run: run.id, member: step.member };
  const event: RunEvent =
    sent.kind === 'done' ? { code: 'patch-gone', ...about } : { code: 'patch-unsure', ...about, why: sent.note };
  await journal.note([journal.entry('note', event, { member: step.member, evidence: sent.output })]);
  return sent.kind === 'done' ? [] : [event];
}

/**
 * Waits until a step that writes a patch file and has an unknown outcome has timed out. After a crash, its script may still be
 * running and could create the file.
 */
async function waitForStepTimeout(context: RunContext, step: RunStep): Promise<void> {
  const { deps, draining } = context;
  const { state, startedAt } = step.record;
  if (state !== 'started' && state !== 'unknown') return;
  const left = (startedAt ?? 0) + computeExecTimeoutMs(context, step) - deps.clock.nowMs();
  if (left > 0) await deps.timers.sleep(left, draining);
}

/** Reverts any upgrade preparations that have not been cleaned up yet, and reports the members on which that failed. */
async function cleanUpUpgrade(context: RunContext, run: Run): Promise<readonly RunEvent[]> {
  const prepared = listPreparedMembers(run);
  const due = listRunSteps(run).filter(({ call, member }) => call.kind === 'tidy-upgrade' && prepared.includes(member));
  // A member cannot detect a partial upgrade itself: the rows in the nodes table stay equal after an installation, until
  // the new LXD updates its own row.
  const options = isPartlyInstalled(run) ? { 'keep-store-blocked': 'yes' } : {};
  const results = await Promise.all(
    due.map(async (step) => ({ member: step.member, ...(await sendUnlessDone(context, run, step, options)) })),
  );
  const left = results.filter(({ kind }) => kind !== 'done').map(({ member }) => member);
  return [
    ...(left.length === 0 ? [] : [{ code: 'upgrade-left', members: left } as const]),
    ...(await stopTimers(context, left)),
    ...listCleanupLeftovers(results),
  ];
}

/** Removes the patch files against healing if the run ends before a start. After one, LXD may be about to apply them. */
async function removeHealingPatch(context: RunContext, run: Run): Promise<readonly RunEvent[]> {
  const sent = listRunSteps(run).filter(({ record }) => mayHaveRun(record));
  if (sent.some(({ call }) => call.kind === 'start' || call.kind === 'reload')) return [];
  const remove = async (step: RunStep): Promise<readonly RunEvent[]> => {
    await waitForStepTimeout(context, step);
    const { kind } = await sendCleanup(context, run, step, {});
    return kind === 'done'
      ? []
      : [{ code: 'left-changed', change: 'healing-patch', members: [step.member], isSure: false }];
  };
  return (await Promise.all(sent.filter(({ call }) => call.kind === 'defer-healing').map(remove))).flat();
}

/** Checks the postcondition before sending the step, because a previous process may have sent it before crashing. */
async function sendUnlessDone(
  context: RunContext,
  run: Run,
  step: RunStep,
  options: CallArguments = {},
): Promise<Pick<SendResult, 'kind' | 'note' | 'output'>> {
  const check = await checkPostcondition(context, step);
  return check.kind === 'done'
    ? { kind: 'done', note: check.note, output: null }
    : sendCleanup(context, run, step, options);
}

/**
 * Performs the final cleanup on the members, whatever the run's outcome, and returns what could not be removed. The
 * run's locks are released last, so that no other installation can interfere.
 */
export async function releaseMembers(context: RunContext, run: Run): Promise<readonly RunEvent[]> {
  return [
    ...(await cleanUpUpgrade(context, run)),
    ...(await removeHealingPatch(context, run)),
    ...(await removeTransferFiles(context, run)),
    ...(await releaseLease(context, run)),
  ];
}
