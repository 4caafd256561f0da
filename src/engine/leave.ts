/**
 * The last that a run does on its members when it ends without having tidied up: what an upgrade has prepared is put back by the approved
 * text of its own last step, which looks at the member first. Then the markers are given back, by which the members were its own.
 */
import type { PlanStep } from '../domain/plan/plan.ts';
import type { Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import { stepsOf } from '../domain/run/steps.ts';
import type { RunContext } from './context.ts';
import { giveBack } from './hold.ts';
import { sendLook, sendStep } from './send.ts';

/** What could not be taken away. */
export async function leaveMembers(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  return [...(await tidyUp(context, run)), ...(await giveBack(context, run))];
}

async function tidyUp(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  const steps = stepsOf(run);
  const prepared = steps
    .filter(({ call, record }) => call.kind === 'prepare-upgrade' && record.attempts > 0)
    .map(({ member }) => member);
  const due = steps.filter(
    ({ call, record, member }) => call.kind === 'tidy-upgrade' && record.state !== 'done' && prepared.includes(member),
  );
  const tidied = await Promise.all(due.map(async (step) => ({ step, isDone: await tidy(context, run, step) })));
  const left = tidied.filter(({ isDone }) => !isDone).map(({ step }) => step.member);
  return left.length === 0 ? [] : [{ code: 'upgrade-left', members: left }];
}

async function tidy(context: RunContext, run: Run, step: PlanStep): Promise<boolean> {
  const seen = await sendLook(context, step);
  if (seen.kind === 'done') return true;
  const sent = await sendStep(context, run, step);
  return sent.kind === 'done';
}
