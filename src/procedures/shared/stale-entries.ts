/**
 * A member that was removed from the cluster may stay in `clusters.yaml` for a while. Plans are made and executed as if
 * that entry had been deleted: the planner context leaves it out, and so does the engine for a plan that lists it.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import { listStaleEntries } from '../../domain/diagnosis/health.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';

interface Probed {
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
}

/** Returns the probe of the cluster without its stale entries. The findings already take no account of them. */
export function withoutStaleEntries({ observation, diagnosis }: Probed): Probed {
  const stale = listStaleEntries(diagnosis);
  if (stale.length === 0) return { observation, diagnosis };
  const isKept = ({ member }: { readonly member: MemberName }): boolean => !stale.includes(member);
  return {
    observation: {
      ...observation,
      configured: observation.configured.filter(({ name }) => !stale.includes(name)),
      members: observation.members.filter(isKept),
    },
    diagnosis: { ...diagnosis, members: diagnosis.members.filter(isKept), checks: diagnosis.checks.filter(isKept) },
  };
}

export function withoutMembers(cluster: ClusterConfig, names: readonly MemberName[]): ClusterConfig {
  if (names.length === 0) return cluster;
  return { ...cluster, members: cluster.members.filter(({ name }) => !names.includes(name)) };
}
