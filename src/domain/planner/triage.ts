/** Combines diagnosis and planning: produces the findings that users see, and the steps that resolve them in order. */
import { isHealthy } from '../diagnosis/health.ts';
import { type Diagnosis, runDiagnosisRules } from '../diagnosis/index.ts';
import { sortByCause } from '../finding/checks.ts';
import type { Finding } from '../finding/finding.ts';
import type { RemediationStep } from '../finding/remediation-step.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { ReleaseTable } from '../observation/release.ts';
import { buildPlannerContext } from '../strategies/shared/planner-context.ts';
import { offerOperations } from './offer-operations.ts';
import { buildRemediationList } from './remediation-list.ts';

export interface Triage extends Diagnosis {
  /** The cluster's one ordered list of things to do. Empty if there is nothing to do. */
  readonly remediation: readonly RemediationStep[];
}

/** Placeholder retention policy. Only blockers are computed here, and none of them depends on backup retention. */
const NO_PRUNING = { keep: 0, olderThanMs: 0 };

/** Diagnoses a cluster and orders the remediation. Deterministic, and never throws. */
export function diagnose(observation: ClusterObservation, releases: ReleaseTable): Triage {
  const diagnosis = runDiagnosisRules(observation, releases);
  const context = buildPlannerContext({
    observation,
    diagnosis,
    releases,
    cluster: { name: observation.cluster, backups: NO_PRUNING },
    to: null,
    instances: 'keep',
    confirmStop: 'at-approval',
    run: null,
  });
  const { steps, findings } = offerOperations(context, buildRemediationList(context));
  return {
    ...diagnosis,
    findings: isHealthy(diagnosis) ? findings.map(markOtherwiseHealthy) : sortByCause(findings),
    remediation: steps,
  };
}

/** Makes the title of an advisory also state that the cluster is healthy. */
function markOtherwiseHealthy(finding: Finding): Finding {
  return finding.kind === 'in-step' ? finding : { ...finding, besides: 'in-step' };
}
