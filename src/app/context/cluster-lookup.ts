/** Looks up the clusters that a command refers to. */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { isReadOnly } from '../../domain/policy/member-access.ts';
import { visibleClusters } from './role-checks.ts';
import type { CommandContext } from './command-context.ts';
import type { AppDeps } from './deps.ts';
import { includesCluster, toReadingPlace } from './place.ts';

/**
 * Throws if the cluster is not configured. The parser accepts only configured names, so this means a bug or a run whose
 * cluster was removed from the configuration.
 */
export function requireCluster(deps: AppDeps, name: string): ClusterConfig {
  const cluster = findCluster(deps, name);
  if (cluster === undefined) throw new Error(`cluster ${JSON.stringify(name)} is not configured`);
  return cluster;
}

export function findCluster(deps: Pick<AppDeps, 'clusters'>, name: string | ClusterName): ClusterConfig | undefined {
  return deps.clusters.find((cluster) => cluster.name === name);
}

/** Whether the cluster is configured with an access mode that permits runs. */
export function canChange(deps: Pick<AppDeps, 'clusters'>, name: string): boolean {
  const cluster = findCluster(deps, name);
  return cluster !== undefined && !isReadOnly(cluster);
}

/** Returns the named cluster or, if `name` is null, the thread's cluster or else all that the user may view. */
export function selectClusters(ctx: CommandContext, name: string | null): readonly ClusterConfig[] {
  if (name !== null) return [requireCluster(ctx.deps, name)];
  return listLocalClusters({ ...ctx, place: toReadingPlace(ctx.place) });
}

/** Returns the clusters that a command may change without naming them. */
export function listLocalClusters({ person, deps, place }: CommandContext): readonly ClusterConfig[] {
  return visibleClusters(person, deps.clusters).filter(({ name }) => includesCluster(place, name));
}

/** Returns the cluster of a change that names none, if there is exactly one candidate. */
export function findImpliedCluster(ctx: CommandContext): ClusterConfig | undefined {
  const clusters = listLocalClusters(ctx);
  return clusters.length === 1 ? clusters[0] : undefined;
}
