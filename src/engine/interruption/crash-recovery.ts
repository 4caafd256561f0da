/**
 * Recovers runs that a previous process left unfinished. A run continues automatically only if it passes the pre-start
 * admission check, the maintenance window is open, the Lockstep version is the same, and it has been resumed fewer than
 * three times. Otherwise it pauses for an operator and reports which stages are done.
 */
import { isHostMaintenance } from '../../domain/common/operation-names.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { hasSentChange } from '../../domain/run/admission.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import { buildReplanAdvice, type Run } from '../../domain/run/run.ts';
import { formatStageTitle } from '../../messages/plans/stages.ts';
import { admit } from '../admission/admit.ts';
import { checkPermission, checkStart } from '../admission/permission.ts';
import { endAsStale, pauseRun, stopDeniedRun } from '../completion/finish-run.ts';
import { executeRun } from '../lifecycle.ts';
import type { AdmissionDenial } from '../outcome.ts';
import type { RunContext } from '../run-context.ts';
import { checkApprovedCode } from './approved-code.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

/** Maximum number of automatic resumes after a crash. After that, the run waits for an operator. */
const MAX_AUTO_RESUMES = 3;

export interface CrashRecoveryOptions {
  /** Why Lockstep's database may be an older copy, or null if there is no sign of that. */
  readonly staleStoreWarning: RunEvent | null;
}

export async function recoverRunningRun(
  context: RunContext,
  run: Run,
  { staleStoreWarning }: CrashRecoveryOptions,
): Promise<Run> {
  const stop = (denied: AdmissionDenial): Promise<Run> =>
    stopDeniedRun(context, run, { ...denied, why: [...denied.why, ...summarizeProgress(run)] });
  if (staleStoreWarning !== null) {
    return stop({
      kind: 'denied',
      why: [staleStoreWarning],
      remedy: hasSentChange(run) ? 'new-approval' : 'new-plan',
    });
  }
  // A requested abort needs only cleanup, which works with any code.
  const otherCode = run.abortRequestedBy === null ? checkApprovedCode(context, run) : null;
  if (otherCode !== null) return stop(otherCode);
  const blocker = await findAutoResumeBlocker(context, run);
  if (blocker !== null) return pauseRun(context, [blocker, ...summarizeProgress(run)]);
  // Aborting sends none of the remaining steps, so it needs no pre-start admission check.
  if (run.abortRequestedBy !== null) return executeRun(context);
  const open = run.steps.filter(({ state }) => state === 'started' || state === 'unknown').length;
  const admission = await admit(context, run, {
    entry: () => context.journal.entry('run-resumed', { code: 'taken-up', run: run.id, open }),
  });
  if (admission.kind === 'denied') return stop(admission);
  return admission.kind === 'admitted' ? executeRun(context) : admission.run;
}

/**
 * Recovers an approved run. If it cannot start, it ends immediately, even if it is scheduled for later. Otherwise
 * `start` admits it or waits for its start time.
 */
export async function recoverApprovedRun(
  context: RunContext,
  run: Run,
  { staleStoreWarning }: CrashRecoveryOptions,
  start: () => Promise<Run>,
): Promise<Run> {
  if (run.plan.startsAt === undefined && context.deps.clock.nowMs() >= run.expiresAt) return expireRun(context, run);
  const blocker = (await checkStart(context, run, 'all')) ?? staleStoreWarning;
  const why = blocker === null ? checkApprovedCode(context, run)?.why : [blocker];
  return why === undefined ? start() : endAsStale(context, run, { why });
}

async function expireRun({ journal }: RunContext, run: Run): Promise<Run> {
  const explanation: readonly RunEvent[] = [
    { code: 'approval-expired' },
    { code: 'nothing-changed' },
    buildReplanAdvice(run),
  ];
  const entries = [journal.entry('expired', [{ code: 'stands', run: run.id, as: 'never-started' }, ...explanation])];
  return (await journal.transition({ from: ['approved'], to: 'expired', explanation, entries })).run;
}

async function findAutoResumeBlocker(context: RunContext, run: Run): Promise<RunEvent | null> {
  const { codeVersion, clock } = context.deps;
  if (run.codeVersion !== codeVersion)
    return { code: 'other-version', did: 'begun', by: run.codeVersion, now: codeVersion };
  const times = countResumes(context, run);
  if (times >= MAX_AUTO_RESUMES) return { code: 'often-stopped', times };
  const blocker = await checkPermission(context, run, { scope: 'all', at: clock.nowMs() });
  return blocker?.code === 'outside-window' ? blocker : null;
}

/** An operation may take hours, so only the resumes since it last completed a step count against it. */
function countResumes({ deps }: RunContext, run: Run): number {
  if (run.plan.operation === undefined || run.resumes < MAX_AUTO_RESUMES) return run.resumes;
  const progressAt = Math.max(0, ...run.steps.map(({ state, endedAt }) => (state === 'done' ? (endedAt ?? 0) : 0)));
  const entries = deps.store.listTimeline({ run: run.id, kind: 'run-resumed' });
  return entries.filter(
    (entry) => entry.recordedAt >= progressAt && getEntryPayloads(entry).some(({ code }) => code === 'taken-up'),
  ).length;
}

/** Returns nothing for a rolling reboot, whose card shows the progress of each member. */
function summarizeProgress({ plan, steps }: Run): readonly RunEvent[] {
  if (isHostMaintenance(plan.strategy)) return [];
  const titles = (matches: (states: readonly string[]) => boolean): readonly string[] =>
    plan.stages
      .filter((stage) =>
        matches(steps.filter(({ id }) => stage.steps.some((step) => step.id === id)).map(({ state }) => state)),
      )
      .map((stage) => formatStageTitle(plan, stage, getPackaging(plan)));
  return [
    {
      code: 'progress',
      done: titles((states) => states.every((state) => state === 'done')),
      ahead: titles((states) => states.every((state) => state === 'pending')),
    },
  ];
}
