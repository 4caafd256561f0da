/** Roles asked per cluster, and what a refused person is told. The rules themselves are in `domain/policy`. */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Person } from '../../domain/policy/person.ts';
import type { Refusal, RefusalReason } from '../../domain/plan/refusal.ts';
import { authorise, mayView, type PolicyAction } from '../../domain/policy/policy.ts';
import { accessReason } from '../../messages/access.ts';
import { wayForwardWords } from '../../messages/answers/way-forward.ts';
import type { Phrase } from '../../domain/common/rich-text.ts';

/** Null when the person may. */
export function refusedRole(
  person: Person,
  action: Exclude<PolicyAction, 'approve' | 'break-glass'>,
  cluster: ClusterConfig,
): Refusal | null {
  const verdict = authorise({ person, action, cluster, requestedBy: null });
  return verdict.allowed ? null : refusalOf(cluster, [accessReason(verdict.reason)]);
}

export function refusalOf(cluster: ClusterConfig, reasons: readonly RefusalReason[], next?: Phrase): Refusal {
  return { cluster: cluster.name, reasons, next: next ?? wayForwardWords(cluster.name, reasons) };
}

/** The clusters that this person may see, in the order of the configuration. */
export function visibleClusters(person: Person, clusters: readonly ClusterConfig[]): readonly ClusterConfig[] {
  return clusters.filter((cluster) => mayView(person, cluster));
}
