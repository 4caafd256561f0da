/** Per-cluster role checks and the refusals that they produce. The rules are in `domain/policy`. */
import type { RichText } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Refusal, RefusalReason } from '../../domain/remediation/refusal.ts';
import type { Person } from '../../domain/common/person.ts';
import { authorize, mayView, type PolicyAction } from '../../domain/policy/policy.ts';
import { toAccessRefusalReason, formatAccessDeniedHint } from '../../messages/access.ts';

/** Returns a refusal if the person lacks the role for this action, or null if it is allowed. */
export function findRoleRefusal(
  person: Person,
  action: Exclude<PolicyAction, 'approve' | 'break-glass'>,
  cluster: ClusterConfig,
): Refusal | null {
  const verdict = authorize({ person, action, cluster, requestedBy: null });
  return verdict.allowed ? null : buildClusterRefusal(cluster, [toAccessRefusalReason(verdict.reason)]);
}

export function buildClusterRefusal(
  cluster: ClusterConfig,
  reasons: readonly RefusalReason[],
  next?: RichText,
): Refusal {
  return { cluster: cluster.name, reasons, next: next ?? formatAccessDeniedHint(cluster.name, reasons) };
}

/** Returns the clusters that the person may view, in configuration order. */
export function visibleClusters(person: Person, clusters: readonly ClusterConfig[]): readonly ClusterConfig[] {
  return clusters.filter((cluster) => mayView(person, cluster));
}
