/** The one rule for how severe an outage is. Incidents, the health of `status` and the metrics all follow it. */
import { assessHealth, type Health, listDownHosts } from '../diagnosis/health.ts';
import type { Incident, IncidentSeverity } from '../incident/incident.ts';
import type { AffectedInstance } from '../observation/known-problems.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import { advanceInstances } from '../problems/instances.ts';
import { EMPTY_RECORD } from '../problems/record.ts';
import type { Triage } from '../remediation/triage.ts';
import type { Run } from '../run/run.ts';
import { type Alert, assessDiagnosis, type Assessment } from './assessment.ts';
import { getRunScope } from './run-scope.ts';

export function getIncidentSeverity(
  { alerts, anyServes }: { readonly alerts: readonly Alert[]; readonly anyServes: boolean },
  instances: readonly AffectedInstance[],
): IncidentSeverity {
  if (!anyServes) return 'critical';
  const isHostDown = listDownHosts({ findings: alerts.map(({ finding }) => finding) }).length > 0;
  const out = new Set<string>(alerts.flatMap(({ members }) => members));
  const isInstanceDown = instances.some(({ member, condition }) => condition === 'down' && out.has(member));
  const isCritical = alerts.some(({ severity }) => severity === 'critical');
  return isHostDown || isInstanceDown || isCritical || out.size > 1 ? 'major' : 'minor';
}

/** Whether the alerts have or warrant a major or critical incident. Only its incident shows that a refresh is stuck. */
export function isMajorOutage(
  { out: alerts, anyServes, rolling }: Assessment,
  instances: readonly AffectedInstance[],
  incident: Incident | null,
): boolean {
  if (incident !== null && incident.severity !== 'minor') return true;
  return rolling === null && getIncidentSeverity({ alerts, anyServes }, instances) !== 'minor';
}

/** Returns the health that `status` reports. A major outage is critical, unless the active run has announced it. */
export function assessReportedHealth(
  observation: ClusterObservation,
  triage: Triage,
  { run, incident }: { readonly run: Run | null; readonly incident: Incident | null },
): Health {
  const scope = getRunScope(run === null ? [] : [run], observation.startedAt);
  const assessment = assessDiagnosis(triage, observation.endedAt, scope);
  const isInSight = triage.members.some(({ reachable, phase }) => reachable && phase !== 'unknown');
  if (!isInSight || assessment.out.length === 0) return assessHealth(triage);
  const instances = advanceInstances(observation.known ?? EMPTY_RECORD, observation, triage);
  return isMajorOutage(assessment, instances, incident) ? 'critical' : assessHealth(triage);
}
