/**
 * Applies an operator decision to a paused run. `done` marks the step at which the run paused as done, and `retry`
 * sends it again. If there is no such step, `retry` continues the run, and `done` accepts the cluster's current state
 * provided that every step is done. A decision that resumes the run is recorded only if the run is admitted.
 */
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { PlanStep } from '../../domain/plan/step.ts';
import { listPauseReasons } from '../../domain/run/admission.ts';
import {
  listDecisionSteps,
  listManualOverrides,
  requiresApprover,
  type ResumeRequest,
} from '../../domain/run/manual-override.ts';
import { compareInstances } from '../../domain/run/instance-outcome.ts';
import { acceptsDecision, type Run } from '../../domain/run/run.ts';
import { listRunSteps, type RunStep } from '../../domain/run/steps.ts';
import { listUnrevertedChanges } from '../../domain/run/unreverted-changes.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { admit } from '../admission/admit.ts';
import { updateInstanceRecord } from '../execution/stored-instance-record.ts';
import { releaseMembers } from '../completion/clean-up.ts';
import { endAsStale, explainDenial, shouldEndAsStale, getNextStepAfterDenial } from '../completion/finish-run.ts';
import { summarizeFindings } from '../completion/remaining-findings.ts';
import { preparePatchRetry } from '../execution/retries.ts';
import type { AdmissionDenial } from '../outcome.ts';
import { reprobeCluster } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';
import { checkApprovedCode } from './approved-code.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { listHostReports } from '../../domain/run/reverted-updates.ts';
import { reportRebootCauses } from '../execution/reboot-causes.ts';
import { reportUnusedKernels } from '../execution/updated-hosts.ts';

export async function applyOperatorDecision(context: RunContext, request: ResumeRequest): Promise<Run> {
  const run = context.journal.read();
  if (run.state !== 'paused' || !acceptsDecision(run, request)) return run;
  if (request.onlyLight === true && requiresApprover(run, request)) return run;
  const open = selectSteps(run, request);
  if (open.length === 0 && request.verdict === 'done') return acceptFinalState(context, run, request);
  const denied = checkApprovedCode(context, run);
  if (denied !== null) return refuseResume(context, run, request, denied);
  const admission = await admit(context, run, {
    entry: () => buildResumedEntry(context, request, open),
    // Record the manual override before the run resumes, so that a crash in between cannot resend a step that was
    // marked as done.
    async onPassed() {
      if (request.verdict === 'done') for (const step of open) await markStepDone(context, step, request.by);
    },
  });
  if (admission.kind === 'denied') return refuseResume(context, run, request, admission);
  const resumed = admission.run;
  if (admission.kind === 'interrupted') return resumed;
  if (request.verdict === 'retry') for (const step of open) context.stepsToRepeat.add(step.key);
  // Pausing removed the run's patch file. If LXD had not applied it, it must be written again, or the wait for LXD to
  // become ready could never succeed.
  if (request.verdict === 'retry') await preparePatchRetry(context, resumed);
  return resumed;
}

function selectSteps(run: Run, request: ResumeRequest): readonly RunStep[] {
  const targeted = listDecisionSteps(run, request);
  return listRunSteps(run).filter(({ record }) => targeted.includes(record));
}

function buildResumedEntry(
  { journal, id }: RunContext,
  { verdict, by }: ResumeRequest,
  open: readonly PlanStep[],
): NewTimelineEntry {
  const steps = open.map(({ id: step, member }) => ({ id: step, member }));
  return journal.entry('run-resumed', { code: 'resumed', run: id, by, verdict, steps }, { actor: by });
}

/**
 * Keeps the run paused after a resume was denied. Its card shows the denial first, followed by the original reason for
 * the pause.
 */
async function refuseResume(
  context: RunContext,
  run: Run,
  request: ResumeRequest,
  denied: AdmissionDenial,
): Promise<Run> {
  if (shouldEndAsStale(run, denied)) return endAsStale(context, run, denied);
  const { journal } = context;
  const { verdict, by, step, member } = request;
  const refusal: RunEvent = { code: 'not-resumed', why: explainDenial(denied) };
  const next = getNextStepAfterDenial(run, denied, verdict === 'retry' ? { by, step, member } : null);
  const repeated = new Set(denied.why.map(getReasonKey));
  const reasons = listPauseReasons(run).filter((event) => !repeated.has(getReasonKey(event)));
  const transition = await journal.transition({
    from: ['paused'],
    to: 'paused',
    explanation: [refusal, ...reasons, next],
    entries: [journal.entry('run-paused', [{ code: 'about', run: run.id }, refusal, next])],
  });
  return transition.run;
}

/**
 * Returns a key for deduplicating reasons. An expired lease and a lost lease share one key, so a card reports only one
 * of them.
 */
function getReasonKey(event: RunEvent): string {
  return event.code === 'lease-expired' || event.code === 'lease-lost' ? 'lease' : canonicalJson(event);
}

async function markStepDone({ deps, journal, id }: RunContext, step: PlanStep, by: string): Promise<void> {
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

/**
 * Ends the run as `accepted`, not `succeeded`. The cluster is probed once more and its findings are reported, because
 * no verification follows.
 */
async function acceptFinalState(context: RunContext, run: Run, { by }: ResumeRequest): Promise<Run> {
  const { journal, id } = context;
  const { diagnosis, observation } = await reprobeCluster(context);
  const leftovers = await releaseMembers(context, run);
  const explanation: readonly RunEvent[] = [
    { code: 'end-accepted', by },
    summarizeFindings(diagnosis.findings, getPackaging(diagnosis)),
    ...listHostReports(run),
    ...(await reportRebootCauses(context, run)),
    ...reportUnusedKernels(run, observation),
    ...compareInstances(run, observation, await updateInstanceRecord(context.deps.store, run, observation)),
    ...listManualOverrides(run),
    ...listUnrevertedChanges(run, { isEnding: true }),
    ...leftovers,
  ];
  const transition = await journal.transition({
    from: ['paused'],
    to: 'accepted',
    explanation,
    entries: [journal.entry('run-ended', [{ code: 'stands', run: id, as: 'accepted' }, ...explanation])],
  });
  return transition.hasChanged ? transition.run : run;
}
