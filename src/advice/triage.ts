/** Combines diagnosis and planning: produces the findings that users see, and the steps that resolve them in order. */
import { isHealthy } from '../domain/diagnosis/health.ts';
import { runDiagnosisRules } from '../domain/diagnosis/index.ts';
import { type Finding, isHealthyKind } from '../domain/finding/finding.ts';
import type { ClusterObservation } from '../domain/observation/observation.ts';
import type { ReleaseTable } from '../domain/observation/release.ts';
import { buildPlannerContext, type PlannerContext } from '../procedures/shared/planner-context.ts';
import { buildRemediationList } from './remediation-list.ts';
import type { Diagnosis } from '../domain/diagnosis/types.ts';
import type { Triage } from '../domain/remediation/triage.ts';
import { getDiagnosisContext } from '../domain/diagnosis/diagnosis-context.ts';
import { advanceAcceptance } from '../domain/problems/acceptance.ts';
import { reviewProblems } from '../domain/problems/review.ts';
import { withUnverified } from '../domain/problems/unverified.ts';

/** Placeholder retention policy. Only blockers are computed here, and none of them depends on backup retention. */
const NO_PRUNING = { keep: 0, olderThanMs: 0 };

/** Diagnoses a cluster and orders the remediation. Deterministic, and never throws. */
export function diagnose(observation: ClusterObservation, releases: ReleaseTable): Triage {
  const found = withUnverified(getDiagnosisContext(observation, releases), runDiagnosisRules(observation, releases));
  const diagnosis = isHealthy(found) ? { ...found, findings: found.findings.map(markOtherwiseHealthy) } : found;
  const context = buildAdviceContext(observation, diagnosis, releases);
  return { ...diagnosis, remediation: buildRemediationList(context, diagnosis.findings) };
}

/** Returns the diagnosis as people see it: an accepted warning is informational and has no step. Never plan from it. */
export function applyAcceptances(observation: ClusterObservation, triage: Triage, releases: ReleaseTable): Triage {
  const { known, endedAt } = observation;
  if (known?.problems.some(({ accepted }) => accepted !== undefined) !== true) return triage;
  const { present, unknown } = reviewProblems(known, getDiagnosisContext(observation, releases), triage);
  const isCovered = (finding: Finding): boolean => {
    const own = present.filter((problem) => problem.finding === finding && problem.kind !== 'outage');
    return finding.severity !== 'critical' && own.length > 0 && own.every(({ accepted }) => accepted !== undefined);
  };
  const covered = triage.findings.filter(isCovered);
  const others = triage.findings.filter((finding) => !covered.includes(finding));
  return {
    ...triage,
    findings: [...others, ...covered.map((finding): Finding => ({ ...finding, severity: 'info', isAccepted: true }))],
    remediation: buildRemediationList(buildAdviceContext(observation, triage, releases), others),
    accepted: [...present, ...unknown].filter(({ accepted }) => advanceAcceptance(accepted, endedAt) !== undefined),
  };
}

export function buildAdviceContext(
  observation: ClusterObservation,
  diagnosis: Diagnosis,
  releases: ReleaseTable,
): PlannerContext {
  return buildPlannerContext({
    observation,
    diagnosis,
    releases,
    cluster: { name: observation.cluster, backups: NO_PRUNING },
    to: null,
    instances: 'keep',
    confirmStop: 'at-approval',
    run: null,
  });
}

/** Makes the title of an advisory also state that the cluster is healthy. */
function markOtherwiseHealthy(finding: Finding): Finding {
  return isHealthyKind(finding.kind) ? finding : { ...finding, besides: 'in-step' };
}
