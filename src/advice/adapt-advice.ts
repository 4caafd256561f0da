/** The one pass that adapts the remediation list to what this installation can do now: its access, and the open run. */
import type { Triage } from '../domain/remediation/triage.ts';
import { getFindingTraits } from '../domain/finding/finding-kinds.ts';
import {
  type Advice,
  findRequest,
  isNeededByRun,
  type RemediationStep,
  unblocksRuns,
} from '../domain/remediation/remediation-step.ts';
import type { ActiveRun } from '../domain/plan/actions.ts';
import type { ProcedureRequest } from '../domain/plan/operations/requests.ts';
import type { ClusterAccess } from '../domain/policy/member-access.ts';
import type { PlannerContext, StrategyInput } from '../procedures/shared/planner-context.ts';
import { findRequestAccessProblems } from '../procedures/request-access.ts';
import { buildAdviceContext, applyAcceptances } from './triage.ts';
import { getStepCommand } from './shared/step-drafts.ts';
import type { Finding } from '../domain/finding/finding.ts';
import { listLeftEvacuated } from './shared/membership-steps.ts';

interface Snapshot extends Pick<StrategyInput, 'observation' | 'releases'> {
  readonly cluster: ClusterAccess;
  readonly diagnosis: Triage;
}

export function adaptAdvice({ cluster, observation, releases, diagnosis }: Snapshot, run: ActiveRun | null): Triage {
  const context = buildAdviceContext(observation, diagnosis, releases);
  const steps = diagnosis.remediation;
  const isAllowed = (request: ProcedureRequest): boolean =>
    findRequestAccessProblems(context, cluster, request).length === 0;
  const adapted =
    run === null || run.waitsFor?.kind === 'start' || run.waitsFor?.isDeferred === true
      ? steps.map((step) => keepChoiceRuns(applyAccess(context, cluster, step), isAllowed))
      : applyRun(context, steps, run).map((step) => keepChoiceRuns(step, () => false));
  return { ...diagnosis, remediation: withProgramUpdate(context, cluster, adapted) };
}

/** Returns what `status`, `explain` and monitoring report. */
export function buildReportedTriage(snapshot: Snapshot, run: ActiveRun | null): Triage {
  const { observation, diagnosis, releases } = snapshot;
  const shown = applyAcceptances(observation, diagnosis, releases);
  const { remediation } = adaptAdvice(
    { ...snapshot, diagnosis: { ...diagnosis, remediation: shown.remediation } },
    run,
  );
  const repeated = run?.isPaused === true ? shown.findings.filter((finding) => isSaidByRun(finding, shown)) : [];
  return { ...shown, findings: shown.findings.filter((finding) => !repeated.includes(finding)), remediation };
}

/** The finding about a paused run already says that these members are evacuated. One that is offline is news. */
function isSaidByRun({ kind, members, severity }: Finding, { findings }: Triage): boolean {
  if (kind !== 'member-evacuated' || severity !== 'info') return false;
  return members.every((member) => listLeftEvacuated(findings).includes(member));
}

/** A choice whose run cannot be planned keeps only its shell commands. */
function keepChoiceRuns(step: RemediationStep, canPlan: (request: ProcedureRequest) => boolean): RemediationStep {
  const choices = step.choices?.map(({ lockstep, ...choice }) =>
    lockstep !== undefined && canPlan(lockstep.request) ? { ...choice, lockstep } : choice,
  );
  return choices === undefined ? step : { ...step, choices };
}

/** These are a few commands, which a person can just as well run. */
function isRoutine(step: Advice): boolean {
  return ['restart', 'restore', 'hold'].includes(findRequest(step)?.name ?? '');
}

export function toManualStep<T extends Advice>(context: PlannerContext, step: T): T {
  return { ...step, lockstep: getStepCommand(context, {}) };
}

/** If the members do not allow the run, the step is done by hand where possible, and says what to allow. */
function applyAccess(context: PlannerContext, cluster: ClusterAccess, step: RemediationStep): RemediationStep {
  const request = findRequest(step);
  if (request === null) return step;
  // An outdated program and a disk have steps of their own, for which a later step waits.
  const denied = findRequestAccessProblems(context, cluster, request).filter(({ of }) =>
    of === 'disk-unwritable' ? step.isReady : !of.startsWith('program-'),
  );
  if (denied.length === 0) return step;
  if (isRoutine(step)) return toManualStep(context, step);
  if (step.lockstep.role !== 'performs') return { ...step, denied };
  if (step.commands.length > 0) return { ...toManualStep(context, step), denied };
  return { ...step, lockstep: { role: 'typed', command: step.lockstep.command }, denied, isManual: true };
}

/** No other run can be planned while one is open and not scheduled, so the steps that wait for it become one step that follows it. */
function applyRun(
  context: PlannerContext,
  steps: readonly RemediationStep[],
  run: ActiveRun,
): readonly RemediationStep[] {
  const deferred = steps.filter((step) => waitsForRun(step, run));
  const first = deferred.find(({ isOptional }) => !isOptional) ?? deferred[0];
  const adapt = (step: RemediationStep): RemediationStep =>
    findRequest(step) === null ? step : toManualStep(context, step);
  if (first === undefined) return steps.map(adapt);
  const follow: RemediationStep = {
    action: 'follow-run',
    members: first.members,
    text: '',
    commands: [],
    lockstep: { role: 'open-run', run },
    findings: [...new Set(deferred.flatMap(({ findings }) => findings))],
    needs: [],
    isReady: true,
    isOptional: first.isOptional,
    isManual: false,
  };
  const rest = steps.flatMap((step) => (step === first ? [follow] : deferred.includes(step) ? [] : [adapt(step)]));
  return isExecuting(run) ? [...rest.filter((step) => step !== follow), follow] : rest;
}

function isExecuting({ isPaused, waitsFor }: ActiveRun): boolean {
  return !isPaused && waitsFor === undefined;
}

/**
 * An executing run counts on the members that it is not working on, so a restart by hand could cost the quorum. It
 * could also make a waiting plan stale. A paused run keeps such advice, because it waits for the operator to fix something.
 */
function waitsForRun(step: RemediationStep, run: ActiveRun): boolean {
  if (step.action === 'stop-instance-copy' || isNeededByRun(step, run)) return false;
  if (step.action === 'follow-run' && step.findings.every(({ kind }) => kind === 'work-undone')) return true;
  if (isExecuting(run)) return !step.findings.some(({ kind }) => getFindingTraits(kind).watch === 'urgent');
  if (findRequest(step) === null || step.lockstep.role === 'last-resort' || !step.isReady) return false;
  return !isRoutine(step) || (run.waitsFor !== undefined && !step.isOptional);
}

/** The update of an outdated program is required. It goes before the steps whose run needs it, and after the others. */
function withProgramUpdate(
  context: PlannerContext,
  cluster: ClusterAccess,
  steps: readonly RemediationStep[],
): readonly RemediationStep[] {
  const update = steps.find(unblocksRuns);
  if (update === undefined) return steps;
  const others = steps
    .filter((step) => step !== update)
    .map((step): RemediationStep => {
      const request = step.lockstep.role === 'last-resort' ? null : findRequest(step);
      const problems = request === null ? [] : findRequestAccessProblems(context, cluster, request);
      const members = problems.flatMap((problem) => (problem.of === 'program-outdated' ? problem.members : []));
      if (members.length === 0) return step;
      return { ...step, needs: [...step.needs, { need: 'current-program', members, isMet: false }], isReady: false };
    });
  const at = others.findIndex(
    ({ isOptional, needs }) => isOptional || needs.some(({ need }) => need === 'current-program'),
  );
  return others.toSpliced(at === -1 ? others.length : at, 0, { ...update, isOptional: false });
}
