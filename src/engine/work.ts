/**
 * The walk through a running run's stages: the steps of a stage side by side, the stages one after the other, an abort honoured
 * before the next intent, the verification at the end. The store says where it stands; nothing is remembered here but `again`.
 */
import type { PlanStage } from '../domain/plan/plan.ts';
import type { Run } from '../domain/run/run.ts';
import { stageTitle } from '../words/plans/stages.ts';
import type { RunContext } from './context.ts';
import { abortRun, pauseRun, stopAtSteps } from './end.ts';
import { finish } from './finish.ts';
import { hasOutlived, hold, needOf, VERIFY_NEED_MS } from './hold.ts';
import { preparePatchAgain } from './patch-again.ts';
import { stepsToDo, runSteps } from './step.ts';

/** Returns the run when it ended or paused, or as it stands when the process drains. */
export async function work(context: RunContext): Promise<Run> {
  for (;;) {
    const run = await context.journal.read();
    if (run.state !== 'running' || context.draining.aborted) return run;
    if (run.abortRequestedBy !== null) return abortRun(context, run);
    const ahead = stepsToDo(context, run).filter((step) => step.stage.after === undefined);
    const stage = ahead[0]?.stage;
    const { refused } = await hold(context, run, stage === undefined ? VERIFY_NEED_MS : needOf(context, stage));
    if (refused.length > 0) return pauseRun(context, refused);
    if (stage === undefined) return finish(context, run);
    const open = ahead.filter((step) => step.stage === stage);
    const isDone = await runSteps(context, run, open);
    if (context.draining.aborted) return context.journal.read();
    if (isDone) {
      await milestone(context, run, stage);
      continue;
    }
    const now = await context.journal.read();
    if (now.abortRequestedBy !== null || hasOutlived(context)) continue;
    if (await mayPatchAgain(context, now, stage)) continue;
    return stopAtSteps(context, now, open);
  }
}

/** Only a member that does not become ready raises the question whether the patch had an effect. */
async function mayPatchAgain(context: RunContext, run: Run, stage: PlanStage): Promise<boolean> {
  if (!stage.steps.some(({ call }) => call.kind === 'await-ready')) return false;
  if (run.steps.some(({ id, state }) => state === 'unknown' && stage.steps.some((step) => step.id === id)))
    return false;
  return preparePatchAgain(context, run);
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
