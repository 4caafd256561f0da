/**
 * A member that was removed from the cluster may stay in `clusters.yaml` for a while. Plans are made and executed as if
 * that entry had been deleted: the planner context leaves it out, and so does the engine for a plan that lists it.
 */
import type { MemberName } from '../../common/ids.ts';
import { runDiagnosisRules } from '../../diagnosis/index.ts';
import type { Diagnosis } from '../../diagnosis/types.ts';
import type { ClusterConfig } from '../../observation/cluster-config.ts';
import type { ClusterObservation } from '../../observation/observation.ts';
import type { ReleaseTable } from '../../observation/release.ts';

interface Probed {
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
}

/** Returns the probe of the cluster without its stale entries. The finding that reports them is kept. */
export function withoutStaleEntries({ observation, diagnosis }: Probed, releases: ReleaseTable): Probed {
  const reports = diagnosis.findings.filter(({ kind }) => String(kind) === 'stale-entry');
  const stale = reports.flatMap(({ members }) => members);
  if (!observation.members.some(({ member }) => stale.includes(member))) return { observation, diagnosis };
  const isKept = ({ member }: { readonly member: MemberName }): boolean => !stale.includes(member);
  const remaining: ClusterObservation = {
    ...observation,
    configured: observation.configured.filter(({ name }) => !stale.includes(name)),
    members: observation.members.filter(isKept),
    ...(observation.declaredDead === undefined ? {} : { declaredDead: observation.declaredDead.filter(isKept) }),
  };
  const narrowed = runDiagnosisRules(remaining, releases);
  const findings = [...narrowed.findings.filter(({ kind }) => kind !== 'in-step'), ...reports];
  return { observation: remaining, diagnosis: { ...narrowed, findings } };
}

export function withoutMembers(cluster: ClusterConfig, names: readonly MemberName[]): ClusterConfig {
  if (names.length === 0) return cluster;
  return { ...cluster, members: cluster.members.filter(({ name }) => !names.includes(name)) };
}
