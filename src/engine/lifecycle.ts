/**
 * The life of an approved run, from top to bottom:
 *
 * 1. Admission (`admission/`): check the approvals, acquire the lease, and revalidate the plan against a fresh probe.
 * 2. Execution (`execution/`): run the stages in sequence, and the steps of each stage in parallel.
 * 3. Verification (`execution/verify.ts`): probe until the cluster is in the planned state.
 * 4. Completion (`completion/`): clean up on the members, and commit the final state or a pause.
 *
 * After a crash or a pause (`interruption/`), a run passes admission again and continues at `executeRun`. Its progress is
 * read from the database; only `stepsToRepeat` is kept in memory. `runner.ts` gives each run one worker.
 */
import type { PlanStage } from '../domain/plan/step.ts';
import type { Run } from '../domain/run/run.ts';
import { requireStepRecord, type RunStep } from '../domain/run/steps.ts';
import { formatStageTitle } from '../messages/plans/stages.ts';
import { startApprovedRun } from './admission/first-start.ts';
import { endAsStale, finishRun } from './completion/finish-run.ts';
import { listRemainingSteps, runSteps } from './execution/execute-step.ts';
import { prepareWaitRetry, reviewPatch } from './execution/retries.ts';
import { verifyRun } from './execution/verify.ts';
import { checkApprovedCode } from './interruption/approved-code.ts';
import { computeStageLeaseMs, extendLease, hasLease, renewLease, VERIFY_LEASE_MS } from './lease/run-lease.ts';
import { buildLeaseFailureOutcome, buildStepFailureOutcome, type RunOutcome } from './outcome.ts';
import type { RunContext } from './run-context.ts';
import { getPackaging } from '../domain/observation/packaging.ts';

/**
 * Runs the automatic pre-start checks (admission) on an approved run, and then executes it. A run that fails the
 * checks, or that another caller started, is returned without being executed.
 */
export async function admitAndExecuteRun(context: RunContext, approved: Run): Promise<Run> {
  // Admission refuses a plan of another version, but two builds of one version can also differ in their code.
  const isDue = approved.state === 'approved' && approved.abortRequestedBy === null;
  const denied =
    isDue && approved.codeVersion === context.deps.codeVersion ? checkApprovedCode(context, approved) : null;
  if (denied !== null) return endAsStale(context, approved, denied);
  const { isOwner, run } = await startApprovedRun(context, approved);
  // A `running` run that this caller did not start has lost its worker to a database failure. If an operator requested
  // an abort, handle it here, because nothing else in this process would.
  const isAbandoned = run.state === 'running' && run.abortRequestedBy !== null;
  return isOwner || isAbandoned ? executeRun(context) : run;
}

/** Executes an admitted run. Returns it once it has ended or paused, or unchanged if the process is shutting down. */
export async function executeRun(context: RunContext): Promise<Run> {
  const outcome = await executeStages(context);
  return finishRun(context, outcome);
}

/** Runs the remaining stages and then the verification. An abort request takes effect before the next stage starts. */
async function executeStages(context: RunContext): Promise<RunOutcome> {
  for (;;) {
    const run = context.journal.read();
    if (run.state !== 'running' || context.draining.aborted) return { kind: 'as-it-is', run };
    if (run.abortRequestedBy !== null) return { kind: 'aborted', run };

    const remaining = listRemainingSteps(context, run).filter((step) => step.stage.after === undefined);
    const stage = remaining[0]?.stage;
    const leaseMs = stage === undefined ? VERIFY_LEASE_MS : computeStageLeaseMs(context, stage);
    const leaseFailure = await extendLease(context, run, leaseMs);
    if (leaseFailure !== null) return buildLeaseFailureOutcome(run, leaseFailure);
    if (stage === undefined) return verifyRun(context, run);

    const steps = remaining.filter((step) => step.stage === stage);
    const result = await runSteps(context, run, steps);
    if (context.draining.aborted || result.kind === 'skipped' || result.kind === 'deferred') continue;
    if (result.kind === 'closed') return { kind: 'paused', why: result.why };
    if (result.kind === 'done') {
      await recordStageDone(context, run, stage);
      continue;
    }
    const outcome = await reviewIncompleteStage(context, stage, steps);
    if (outcome !== null) return outcome;
  }
}

/**
 * Decides how the run ends after a stage did not complete. Returns null if the main loop should continue: to retry the
 * stage, to handle an abort, or to renew an expired lease.
 */
async function reviewIncompleteStage(
  context: RunContext,
  stage: PlanStage,
  steps: readonly RunStep[],
): Promise<RunOutcome | null> {
  const run = context.journal.read();
  if (run.abortRequestedBy !== null || !hasLease(context)) return null;
  const lost = await findLostLease(context, run, steps);
  if (lost !== null) return lost;
  // No automatic retry can succeed until an operator has fixed the member.
  if (steps.some((step) => requireStepRecord(run, step).note?.code === 'rejected'))
    return buildStepFailureOutcome(run, steps);
  const patch = await reviewPatch(context, run, stage);
  if (patch === 'again') return null;
  if (patch === 'unproven' && (await prepareWaitRetry(context, run, stage))) return null;
  return buildStepFailureOutcome(
    run,
    steps,
    patch === 'spent' ? [{ code: 'patch-spent', run: run.id, cluster: run.cluster }] : [],
  );
}

/**
 * Checks for a lost lease after the lock check on a member refused a step because the lock is not this run's. The run
 * can then pause and request the approval that resuming will need.
 */
async function findLostLease(context: RunContext, run: Run, steps: readonly RunStep[]): Promise<RunOutcome | null> {
  const notes = steps.map((step) => requireStepRecord(run, step).note);
  if (!notes.some((note) => note?.code === 'answer' && note.values['reason'] === 'taken-over')) return null;
  const failure = await renewLease(context, run);
  return failure?.kind === 'lost' ? buildLeaseFailureOutcome(run, failure) : null;
}

async function recordStageDone(context: RunContext, run: Run, stage: PlanStage): Promise<void> {
  const { journal } = context;
  const { stages } = run.plan;
  const members = stage.steps.map(({ member }) => member);
  await journal.note([
    journal.entry('step-done', {
      code: 'stage-done',
      stage: stages.indexOf(stage) + 1,
      of: stages.length,
      title: formatStageTitle(run.plan, stage, getPackaging(run.plan)),
      members,
    }),
  ]);
}
