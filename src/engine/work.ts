/**
 * The walk through a running run's stages: the steps of a stage side by side, the stages one after the other, an abort honoured
 * before the next intent, the verification at the end. The store says where it stands; nothing is remembered here but `again`.
 */
import type { PlanStage, PlanStep } from '../domain/plan/plan.ts';
import type { Run } from '../domain/run/run.ts';
import { stageTitle } from '../words/plans/stages.ts';
import { keyOf, loadRun, recordOf, type RunContext } from './context.ts';
import { abortRun, pauseRun, stopAtSteps } from './end.ts';
import { finish } from './finish.ts';
import { hasOutlived, hold, needOf, VERIFY_NEED_MS } from './hold.ts';
import { preparePatchAgain } from './patch-again.ts';
import { runStep } from './step.ts';

/** Returns the run when it ended or paused, or as it stands when the process drains. */
export async function work(context: RunContext): Promise<Run> {
  for (;;) {
    const run = await loadRun(context);
    if (run.state !== 'running' || context.draining.aborted) return run;
    if (run.abortRequestedBy !== null) return abortRun(context, run);
    const stage = nextStage(context, run);
    const { refused } = await hold(context, run, stage === undefined ? VERIFY_NEED_MS : needOf(context, stage));
    if (refused.length > 0) return pauseRun(context, refused);
    if (stage === undefined) return finish(context, run);
    const open = stage.steps.filter((step) => isOpen(context, run, step));
    const states = await Promise.all(open.map((step) => runStep(context, run, step)));
    if (context.draining.aborted) return loadRun(context);
    if (states.every((state) => state === 'done')) {
      await milestone(context, run, stage);
      continue;
    }
    const now = await loadRun(context);
    if (now.abortRequestedBy !== null || hasOutlived(context)) continue;
    if (await mayPatchAgain(context, now, stage)) continue;
    return stopAtSteps(context, open);
  }
}

function nextStage(context: RunContext, run: Run): PlanStage | undefined {
  const now = run.plan.stages.filter(({ after }) => after === undefined);
  return now.find(({ steps }) => steps.some((step) => isOpen(context, run, step)));
}

function isOpen(context: RunContext, run: Run, step: PlanStep): boolean {
  return recordOf(run, step).state !== 'done' || context.again.has(keyOf(step));
}

/** Only a member that does not become ready raises the question whether the patch had an effect. */
async function mayPatchAgain(context: RunContext, run: Run, stage: PlanStage): Promise<boolean> {
  if (!stage.steps.some(({ call }) => call.kind === 'await-ready')) return false;
  if (stage.steps.some((step) => recordOf(run, step).state === 'unknown')) return false;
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
