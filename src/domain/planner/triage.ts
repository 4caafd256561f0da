/**
 * Combines diagnosis and planning: produces the findings that users see, each with a next step that would be accepted.
 */
import { type Diagnosis, runDiagnosisRules } from '../diagnosis/index.ts';
import type { Finding } from '../finding/finding.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { ReleaseTable } from '../observation/release.ts';
import { resolveRemediations } from './resolve-remediation.ts';

/** Diagnoses a cluster and checks each suggested recovery against the planner. Deterministic, and never throws. */
export function diagnose(observation: ClusterObservation, releases: ReleaseTable): Diagnosis {
  const diagnosis = runDiagnosisRules(observation, releases);
  return { ...diagnosis, findings: markOtherwiseHealthy(resolveRemediations({ observation, diagnosis, releases })) };
}

/** If all findings are informational, marks them so that each title also states that the cluster is healthy. */
function markOtherwiseHealthy(findings: readonly Finding[]): readonly Finding[] {
  if (findings.some(({ kind, severity }) => severity !== 'info' || kind === 'in-step')) return findings;
  return findings.map((finding) => ({ ...finding, besides: 'in-step' }));
}
