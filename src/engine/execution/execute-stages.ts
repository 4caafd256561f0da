/**
 * The walk through a running run's stages: the steps of a stage side by side, the stages one after the other, an abort honoured
 * before the next intent, the verification at the end. The store says where it stands; nothing is remembered here but `again`.
 */
import type { PlanStage } from '../../domain/plan/step.ts';
import type { Run } from '../../domain/run/run.ts';
import { recordOf, type RunStep } from '../../domain/run/steps.ts';
import { stageTitle } from '../../messages/plans/stages.ts';
import type { RunContext } from '../run-context.ts';
import { extendLease, hasLease, needOf, renewLease, VERIFY_NEED_MS } from '../lease/run-lease.ts';
import { stepsToDo, runSteps } from './execute-step.ts';
import { type Ending, stoppedAt, withoutLease } from '../outcome.ts';
import { endRun } from '../completion/finish-run.ts';
import { verifyEnd } from './verify.ts';
import { reviewPatch } from './retry-patch.ts';
import { prepareWaitAgain } from './retry-wait.ts';

/** Returns the run when it ended or paused, or as it stands when the process drains. */
export async function work(context: RunContext): Promise<Run> {
  const ending = await walkStages(context);
  return endRun(context, ending);
}

async function walkStages(context: RunContext): Promise<Ending> {
  for (;;) {
    const run = await context.journal.read();
    if (run.state !== 'running' || context.draining.aborted) return { kind: 'as-it-is', run };
    if (run.abortRequestedBy !== null) return { kind: 'aborted', run };
    const ahead = stepsToDo(context, run).filter((step) => step.stage.after === undefined);
    const stage = ahead[0]?.stage;
    const failure = await extendLease(context, run, stage === undefined ? VERIFY_NEED_MS : needOf(context, stage));
    if (failure !== null) return withoutLease(run, failure);
    if (stage === undefined) return verifyEnd(context, run);
    const open = ahead.filter((step) => step.stage === stage);
    const isDone = await runSteps(context, run, open);
    if (context.draining.aborted) continue;
    if (isDone) {
      await milestone(context, run, stage);
      continue;
    }
    const now = await context.journal.read();
    if (now.abortRequestedBy !== null || !hasLease(context)) continue;
    const lost = await findLostLease(context, now, open);
    if (lost !== null) return lost;
    const patch = await reviewPatch(context, now, stage);
    if (patch === 'again') continue;
    if (patch === 'unproven' && (await prepareWaitAgain(context, now, stage))) continue;
    return stoppedAt(now, open, patch === 'spent' ? [{ code: 'patch-spent', run: now.id, cluster: now.cluster }] : []);
  }
}

/** A member's guard refuses a step when the marker there is not the run's. The pause should then ask for what resuming will need. */
async function findLostLease(context: RunContext, run: Run, steps: readonly RunStep[]): Promise<Ending | null> {
  const notes = steps.map((step) => recordOf(run, step).note);
  if (!notes.some((note) => note?.code === 'answer' && note.values['reason'] === 'taken-over')) return null;
  const failure = await renewLease(context, run);
  return failure?.kind === 'lost' ? withoutLease(run, failure) : null;
}

async function milestone(context: RunContext, run: Run, stage: PlanStage): Promise<void> {
  const { journal } = context;
  const { stages } = run.plan;
  const members = stage.steps.map(({ member }) => member);
  await journal.note([
    journal.entry('step-done', {
      code: 'stage-done',
      stage: stages.indexOf(stage) + 1,
      of: stages.length,
      title: stageTitle(run.plan, stage),
      members,
    }),
  ]);
}
