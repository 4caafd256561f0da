/** Adapts a cluster's advice to what this installation can do now. The steps and their order stay the same. */
import type { Finding, FindingRemediation } from '../finding/finding.ts';
import type { RemediationStep } from '../finding/remediation-step.ts';
import type { StartedRun } from '../message-params/actions.ts';
import { type ClusterAccess, isReadOnly } from '../policy/member-access.ts';
import { buildPlannerContext, type StrategyInput } from '../strategies/shared/planner-context.ts';
import { withReadOnlyAdvice } from './access.ts';
import { draftManualCommands, suggestsRecovery } from './resolve-remediation.ts';
import type { Triage } from './triage.ts';

interface Snapshot extends Pick<StrategyInput, 'observation' | 'releases'> {
  readonly cluster: StrategyInput['cluster'] & ClusterAccess;
  readonly diagnosis: Triage;
}

/** A recovery or an operation would be refused while `run` is active, or if the cluster is read-only. */
export function adaptAdvice(snapshot: Snapshot, run: StartedRun | null): Triage {
  const { findings, remediation } = snapshot.diagnosis;
  const followRun: FindingRemediation | null = run === null ? null : { act: { of: 'follow-run', run }, command: null };
  const adaptFinding = (finding: Finding): Finding =>
    followRun !== null && suggestsRecovery(finding)
      ? { ...finding, way: followRun }
      : withReadOnlyAdvice(finding, snapshot);
  const adaptStep = (step: RemediationStep): RemediationStep => {
    const finding = findings.find(({ kind }) => step.findings.includes(kind));
    if (step.action !== 'recover')
      return run !== null || isReadOnly(snapshot.cluster) ? { ...step, lockstep: null } : step;
    if (finding === undefined || !step.isReady) return step;
    const { way } = adaptFinding({ ...finding, way: step.way });
    if (way === followRun) return { ...step, action: 'follow-run', lockstep: null, way };
    if (way.readOnly === undefined) return step;
    const { byHand } = way.readOnly;
    const context = buildPlannerContext({ ...snapshot, instances: 'keep', confirmStop: null, run: null });
    const commands = byHand === null ? [] : draftManualCommands(context, byHand).commands;
    return { ...step, way, commands, lockstep: null, isManual: commands.length === 0 };
  };
  return { ...snapshot.diagnosis, findings: findings.map(adaptFinding), remediation: remediation.map(adaptStep) };
}
