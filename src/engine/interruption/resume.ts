/**
 * A person's verdict on a paused run. `done`: they looked, and the step counts as done. `retry`: it is sent again. Without an open
 * step `retry` goes on, and once every step is done `done` accepts the end as it is. The verdict is recorded only if the run is admitted.
 */
import { stepsMeant, vouchedFor, weighs } from '../../domain/run/manual-override.ts';
import type { PlanStep } from '../../domain/plan/step.ts';
import { takesVerdict, type Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import { canonicalJson } from '../../domain/common/canonical.ts';
import { pauseReasons } from '../../domain/run/admission.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { admit } from '../admission/admit.ts';
import { endAsStale, explainDenial, isHopeless, nextAfterDenial } from '../completion/finish-run.ts';
import type { Denied } from '../outcome.ts';
import type { RunContext } from '../run-context.ts';
import { leftBy } from '../../domain/run/left-behind.ts';
import { foundIn } from '../completion/remaining-findings.ts';
import { leaveMembers } from '../completion/release-members.ts';
import { lookAgain } from '../reprobe.ts';
import { preparePatchAgain } from '../execution/retry-patch.ts';
import type { ResumeRequest } from '../deps.ts';
import { stepsOf, type RunStep } from '../../domain/run/steps.ts';

export async function applyVerdict(context: RunContext, request: ResumeRequest): Promise<Run> {
  const run = await context.journal.read();
  if (run.state !== 'paused' || !takesVerdict(run, request)) return run;
  if (request.onlyLight === true && weighs(VERBS, run, request)) return run;
  const open = chosenSteps(run, request);
  if (open.length === 0 && request.verdict === 'done') return acceptEnd(context, run, request);
  const admission = await admit(context, run, {
    entry: () => resumedEntry(context, request, open),
    // Before the run continues: after a crash in between, nothing that was marked as done is sent.
    async onPassed() {
      if (request.verdict === 'done') for (const step of open) await takeAsDone(context, step, request.by);
    },
  });
  if (admission.kind === 'denied') return refuseResume(context, run, request, admission);
  const resumed = admission.run;
  if (admission.kind === 'interrupted') return resumed;
  if (request.verdict === 'retry') for (const step of open) context.again.add(step.key);
  // A pause removed our own file: if LXD had not taken it, waiting for its effect would be in vain.
  if (request.verdict === 'retry') await preparePatchAgain(context, resumed);
  return resumed;
}

function chosenSteps(run: Run, request: ResumeRequest): readonly RunStep[] {
  const meant = stepsMeant(run, request);
  return stepsOf(run).filter(({ record }) => meant.includes(record));
}

function resumedEntry(
  { journal, id }: RunContext,
  { verdict, by }: ResumeRequest,
  open: readonly PlanStep[],
): NewTimelineEntry {
  const steps = open.map(({ id: step, member }) => ({ id: step, member }));
  return journal.entry('run-resumed', { code: 'resumed', run: id, by, verdict, steps }, { actor: by });
}

/** The run stays paused. Its card leads with the refusal and keeps the reason for the pause. */
async function refuseResume(context: RunContext, run: Run, request: ResumeRequest, denied: Denied): Promise<Run> {
  if (isHopeless(run, denied)) return endAsStale(context, run, denied.why);
  const { journal } = context;
  const { verdict, by, step, member } = request;
  const refusal: RunSays = { code: 'not-resumed', why: explainDenial(denied) };
  const next = nextAfterDenial(run, denied, verdict === 'retry' ? { by, step, member } : null);
  const repeated = new Set(denied.why.map(topicOf));
  const reasons = pauseReasons(run).filter((says) => !repeated.has(topicOf(says)));
  const moved = await journal.move({
    from: ['paused'],
    to: 'paused',
    explanation: [refusal, ...reasons, next],
    entries: [journal.entry('run-paused', [{ code: 'about', run: run.id }, refusal, next])],
  });
  return moved.run;
}

/** A card says only once that the lease is gone. */
function topicOf(says: RunSays): string {
  return says.code === 'lease-expired' || says.code === 'lease-lost' ? 'lease' : canonicalJson(says);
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
    ...leftBy(run, { isEnding: true }),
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
