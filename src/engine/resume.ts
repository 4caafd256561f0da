/**
 * A person's verdict on a paused run. `done`: they looked, and the step counts as done. `retry`: it is sent again. Without an open
 * step `retry` goes on, and once every step is done `done` accepts the end as it is. Commits the verdict before the run goes on.
 */
import { stepsMeant, vouchedFor, weighs } from '../domain/run/persons-word.ts';
import type { PlanStep } from '../domain/plan/step.ts';
import { takesVerdict, type Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import { VERBS } from '../lxd/verbs/index.ts';
import type { RunContext } from './context.ts';
import { leftBy } from '../domain/run/left-behind.ts';
import { foundIn } from './found.ts';
import { leaveMembers } from './leave.ts';
import { lookAgain } from './look-again.ts';
import { preparePatchAgain } from './patch-again.ts';
import type { ResumeRequest } from './deps.ts';
import { stepsOf, type RunStep } from '../domain/run/steps.ts';

export async function applyVerdict(context: RunContext, request: ResumeRequest): Promise<Run> {
  const run = await context.journal.read();
  if (run.state !== 'paused' || !takesVerdict(run, request)) return run;
  if (request.onlyLight === true && weighs(VERBS, run, request)) return run;
  const open = chosenSteps(run, request);
  if (open.length === 0 && request.verdict === 'done') return acceptEnd(context, run, request);
  // First what the person said: a process that ends right after goes on from it, and sends nothing that they called done.
  if (request.verdict === 'done') for (const step of open) await takeAsDone(context, step, request.by);
  const resumed = await enter(context, run, request, open);
  if (resumed.state !== 'running') return resumed;
  if (request.verdict === 'retry') for (const step of open) context.again.add(step.key);
  // A pause removed our own file: if LXD had not taken it, waiting for its effect would be in vain.
  if (request.verdict === 'retry') await preparePatchAgain(context, resumed);
  return resumed;
}

function chosenSteps(run: Run, request: ResumeRequest): readonly RunStep[] {
  const meant = stepsMeant(run, request);
  return stepsOf(run).filter(({ record }) => meant.includes(record));
}

async function enter(
  { journal, id }: RunContext,
  run: Run,
  { verdict, by }: ResumeRequest,
  open: readonly PlanStep[],
): Promise<Run> {
  const steps = open.map(({ id: step, member }) => ({ id: step, member }));
  const moved = await journal.move({
    from: ['paused'],
    to: 'running',
    entries: [journal.entry('run-resumed', { code: 'resumed', run: id, by, verdict, steps }, { actor: by })],
  });
  return moved.hasMoved ? moved.run : run;
}

async function takeAsDone({ deps, journal, id }: RunContext, step: PlanStep, by: string): Promise<void> {
  await deps.store.recordOutcome({
    run: id,
    step: step.id,
    member: step.member,
    state: 'done',
    at: deps.clock.nowMs(),
    exitCode: null,
    note: { code: 'word', by },
    output: null,
    takenBy: by,
    entries: [
      journal.entry(
        'step-done',
        { code: 'step-vouched', id: step.id, member: step.member, by },
        { member: step.member, actor: by },
      ),
    ],
  });
}

/** No success: what the cluster is like is read once more and said, since nobody looks at it for this run any longer. */
async function acceptEnd(context: RunContext, run: Run, { by }: ResumeRequest): Promise<Run> {
  const { journal, id } = context;
  const { diagnosis } = await lookAgain(context);
  const left = await leaveMembers(context, run);
  const explanation: readonly RunSays[] = [
    { code: 'end-accepted', by },
    foundIn(diagnosis.findings),
    ...vouchedFor(VERBS, run),
    ...leftBy(run),
    ...left,
  ];
  const moved = await journal.move({
    from: ['paused'],
    to: 'accepted',
    explanation,
    entries: [journal.entry('run-ended', [{ code: 'stands', run: id, as: 'accepted' }, ...explanation])],
  });
  return moved.hasMoved ? moved.run : run;
}
