/**
 * Recovery of the runs that an earlier process left. A run continues unattended only if it is admitted, and also only inside the change
 * window, with the same version of Lockstep, and at most three times. Otherwise it waits for a person, with what was done and what not.
 */
import { hasSentChange } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import { stageTitle } from '../../messages/plans/stages.ts';
import { admit } from '../admission/admit.ts';
import type { RunContext } from '../run-context.ts';
import { endAsStale, pauseRun, stopDenied } from '../completion/finish-run.ts';
import type { Denied } from '../outcome.ts';
import { checkPermission, checkStart } from '../admission/permission.ts';
import { work } from '../execution/execute-stages.ts';

/** Automatic resumes after a crash; the next one waits for a person. */
const MOST_RESUMES = 3;

export interface TakeUp {
  /** Why the store may be an earlier copy of itself; null when nothing speaks for that. */
  readonly doubt: RunSays | null;
}

export async function takeUpRunning(context: RunContext, run: Run, { doubt }: TakeUp): Promise<Run> {
  const stop = (denied: Denied): Promise<Run> =>
    stopDenied(context, run, { ...denied, why: [...denied.why, progressOf(run)] });
  if (doubt !== null) {
    return stop({ kind: 'denied', why: [doubt], remedy: hasSentChange(VERBS, run) ? 'new-approval' : 'new-plan' });
  }
  const obstacle = await whyNotUnattended(context, run);
  if (obstacle !== null) return pauseRun(context, [obstacle, progressOf(run)]);
  // Ending the run sends no step of the plan, so it needs no admission.
  if (run.abortRequestedBy !== null) return work(context);
  const open = run.steps.filter(({ state }) => state === 'started' || state === 'unknown').length;
  const admission = await admit(context, run, {
    entry: () => context.journal.entry('run-resumed', { code: 'taken-up', run: run.id, open }),
  });
  if (admission.kind === 'denied') return stop(admission);
  return admission.kind === 'admitted' ? work(context) : admission.run;
}

/** A run that cannot start says so now, also if it is scheduled for later. `start` admits it, or waits for its time. */
export async function takeUpApproved(
  context: RunContext,
  run: Run,
  { doubt }: TakeUp,
  start: () => Promise<Run>,
): Promise<Run> {
  if (run.plan.startsAt === undefined && context.deps.clock.nowMs() >= run.expiresAt) return expire(context, run);
  const obstacle = (await checkStart(context, run, 'all')) ?? doubt;
  return obstacle === null ? start() : endAsStale(context, run, [obstacle]);
}

async function expire({ journal }: RunContext, run: Run): Promise<Run> {
  const explanation: readonly RunSays[] = [
    { code: 'approval-expired' },
    { code: 'nothing-changed' },
    { code: 'draft-again', cluster: run.cluster, strategy: run.strategy },
  ];
  const entries = [journal.entry('expired', [{ code: 'stands', run: run.id, as: 'never-started' }, ...explanation])];
  return (await journal.move({ from: ['approved'], to: 'expired', explanation, entries })).run;
}

async function whyNotUnattended(context: RunContext, run: Run): Promise<RunSays | null> {
  const { codeVersion, clock } = context.deps;
  if (run.codeVersion !== codeVersion)
    return { code: 'other-version', did: 'begun', by: run.codeVersion, now: codeVersion };
  if (run.resumes >= MOST_RESUMES) return { code: 'often-stopped', times: run.resumes };
  const obstacle = await checkPermission(context, run, { scope: 'all', at: clock.nowMs() });
  return obstacle?.code === 'outside-window' ? obstacle : null;
}

function progressOf({ plan, steps }: Run): RunSays {
  const titles = (isIt: (states: readonly string[]) => boolean): readonly string[] =>
    plan.stages
      .filter((stage) =>
        isIt(steps.filter(({ id }) => stage.steps.some((step) => step.id === id)).map(({ state }) => state)),
      )
      .map((stage) => stageTitle(plan, stage));
  return {
    code: 'progress',
    done: titles((states) => states.every((state) => state === 'done')),
    ahead: titles((states) => states.every((state) => state === 'pending')),
  };
}
