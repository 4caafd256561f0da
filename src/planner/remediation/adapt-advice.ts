/** Adapts a cluster's advice to what this installation can do now. */
import type { Finding, FindingRemediation } from '../../domain/finding/finding.ts';
import { type FindingKind, getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import { unblocksRuns, type RemediationStep } from '../../domain/finding/remediation-step.ts';
import type { ActiveRun } from '../../domain/message-params/actions.ts';
import { type ClusterAccess, isReadOnly } from '../../domain/policy/member-access.ts';
import type { StrategyInput } from '../../procedures/shared/planner-context.ts';
import { withReadOnlyAdvice } from '../access.ts';
import { suggestsRecovery } from './recovery-steps.ts';
import type { Triage } from '../../domain/diagnosis/types.ts';

interface Snapshot extends Pick<StrategyInput, 'observation' | 'releases'> {
  readonly cluster: StrategyInput['cluster'] & ClusterAccess;
  readonly diagnosis: Triage;
}

/**
 * A read-only cluster gets the manual procedure instead of a repair. An operation that gives members up has none, so it
 * stays, and its refusal says what to allow.
 */
export function dropRefusedOperation<T extends Pick<Finding, 'way'>>(
  advised: T,
  cluster: ClusterAccess,
  run: ActiveRun | null,
): T {
  const { operation, ...way } = advised.way;
  if (operation === undefined) return advised;
  return run !== null || (operation.kind === 'repair' && isReadOnly(cluster)) ? { ...advised, way } : advised;
}

/** A recovery or an operation would be refused while `run` is active, or if the cluster is read-only. */
export function adaptAdvice(snapshot: Snapshot, run: ActiveRun | null): Triage {
  const drop = <T extends Pick<Finding, 'way'>>(one: T): T => dropRefusedOperation(one, snapshot.cluster, run);
  const findings = snapshot.diagnosis.findings.map(drop);
  const remediation = snapshot.diagnosis.remediation.map(drop);
  const followRun: FindingRemediation | null = run === null ? null : { act: { of: 'follow-run', run }, command: null };
  const adaptFinding = (finding: Finding): Finding =>
    followRun !== null &&
    (suggestsRecovery(finding) || (isExecuting(run) && finding.severity !== 'info' && !isUrgent(finding.kind)))
      ? { ...finding, way: followRun }
      : withReadOnlyAdvice(finding, snapshot);
  const adaptStep = (step: RemediationStep): RemediationStep => {
    const finding = findings.find(({ kind }) => step.findings.includes(kind));
    // Doing the step by hand could make the waiting plan stale.
    const isPlannable = step.lockstep !== null && step.isReady && !step.isOptional;
    if (followRun !== null && run?.waitsFor !== undefined && isPlannable)
      return { ...step, action: 'follow-run', commands: [], lockstep: null, way: followRun };
    if (step.action !== 'recover')
      return run !== null || isReadOnly(snapshot.cluster) ? { ...step, lockstep: null } : step;
    if (finding === undefined || !step.isReady) return step;
    const { way } = adaptFinding({ ...finding, way: step.way });
    if (way === followRun) return { ...step, action: 'follow-run', lockstep: null, way };
    if (way.readOnly === undefined) return step;
    const commands = way.readOnly.byHand?.commands ?? [];
    return { ...step, way, commands, lockstep: null, isManual: commands.length === 0 };
  };
  const steps = withUnblockingFirst(remediation.map(adaptStep));
  return {
    ...snapshot.diagnosis,
    findings: findings.map(adaptFinding),
    remediation: followRun !== null && isExecuting(run) ? deferSteps(steps, followRun) : steps,
  };
}

/**
 * An executing run counts on the members that it is not working on, so a restart by hand could cost the quorum. A paused
 * run keeps the advice, because it waits for the operator to fix something.
 */
function isExecuting(run: ActiveRun | null): boolean {
  return run !== null && !run.isPaused && run.waitsFor === undefined;
}

function isUrgent(kind: FindingKind): boolean {
  return getFindingTraits(kind).watch === 'urgent';
}

/** Replaces all steps that can wait with one that follows the run. */
function deferSteps(steps: readonly RemediationStep[], way: FindingRemediation): readonly RemediationStep[] {
  const urgent = steps.filter(({ findings }) => findings.some(isUrgent));
  const deferred = steps.filter((step) => !urgent.includes(step));
  const first = deferred.find(({ isOptional }) => !isOptional) ?? deferred[0];
  if (first === undefined) return urgent;
  const findings = [...new Set(deferred.flatMap((step) => step.findings))];
  return [...urgent, { ...first, action: 'follow-run', findings, commands: [], lockstep: null, way }];
}

/** A step without which every run is refused is required, and precedes the first step that plans a run. */
function withUnblockingFirst(steps: readonly RemediationStep[]): readonly RemediationStep[] {
  const unblocking = steps.find(unblocksRuns);
  if (unblocking === undefined) return steps;
  const others = steps.filter((step) => step !== unblocking);
  const at = others.findIndex(
    ({ isOptional, lockstep, way }) => isOptional || lockstep !== null || way.operation?.kind === 'next',
  );
  return others.toSpliced(at === -1 ? others.length : at, 0, { ...unblocking, isOptional: false });
}
