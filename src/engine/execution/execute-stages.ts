/**
 * Executes a run's stages in sequence, with the steps of each stage in parallel, and then verifies the result. An abort
 * request takes effect before the next step starts. Progress is read from the database, and the only progress kept in
 * memory is `stepsToRepeat`.
 */
import type { PlanStage } from '../../domain/plan/step.ts';
import type { Run } from '../../domain/run/run.ts';
import { requireStepRecord, type RunStep } from '../../domain/run/steps.ts';
import { formatStageTitle } from '../../messages/plans/stages.ts';
import { finishRun } from '../completion/finish-run.ts';
import { extendLease, hasLease, computeStageLeaseMs, renewLease, VERIFY_LEASE_MS } from '../lease/run-lease.ts';
import { type RunOutcome, buildStepFailureOutcome, buildLeaseFailureOutcome } from '../outcome.ts';
import type { RunContext } from '../run-context.ts';
import { listRemainingSteps, runSteps } from './execute-step.ts';
import { reviewPatch, prepareWaitRetry } from './retries.ts';
import { verifyRun } from './verify.ts';

/** Returns the run once it has ended or paused, or in its current state if the process is shutting down. */
export async function executeRun(context: RunContext): Promise<Run> {
  const outcome = await executeStages(context);
  return finishRun(context, outcome);
}

async function executeStages(context: RunContext): Promise<RunOutcome> {
  for (;;) {
    const run = await context.journal.read();
    if (run.state !== 'running' || context.draining.aborted) return { kind: 'as-it-is', run };
    if (run.abortRequestedBy !== null) return { kind: 'aborted', run };
    const remaining = listRemainingSteps(context, run).filter((step) => step.stage.after === undefined);
    const stage = remaining[0]?.stage;
    const failure = await extendLease(
      context,
      run,
      stage === undefined ? VERIFY_LEASE_MS : computeStageLeaseMs(context, stage),
    );
    if (failure !== null) return buildLeaseFailureOutcome(run, failure);
    if (stage === undefined) return verifyRun(context, run);
    const open = remaining.filter((step) => step.stage === stage);
    const isDone = await runSteps(context, run, open);
    if (context.draining.aborted) continue;
    if (isDone) {
      await recordStageDone(context, run, stage);
      continue;
    }
    const current = await context.journal.read();
    if (current.abortRequestedBy !== null || !hasLease(context)) continue;
    const lost = await findLostLease(context, current, open);
    if (lost !== null) return lost;
    const patch = await reviewPatch(context, current, stage);
    if (patch === 'again') continue;
    if (patch === 'unproven' && (await prepareWaitRetry(context, current, stage))) continue;
    return buildStepFailureOutcome(
      current,
      open,
      patch === 'spent' ? [{ code: 'patch-spent', run: current.id, cluster: current.cluster }] : [],
    );
  }
}

/**
 * Checks for a lost lease after a member's guard refused a step because the lock is not this run's. The pause can then
 * request the approval that resuming will need.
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
      title: formatStageTitle(run.plan, stage),
      members,
    }),
  ]);
}
