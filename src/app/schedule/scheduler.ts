/** The periodic task that makes Lockstep's own requests. */
import pLimit from 'p-limit';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { findScheduledFirst } from '../../domain/policy/update-rounds.ts';
import type { AppDeps } from '../context/deps.ts';
import { skipIfInterrupted } from '../context/interruption.ts';
import { requestRest } from './rest-of-run.ts';
import { advanceSchedule } from './rounds.ts';

/** Many clusters can be due at 09:00, and their hosts may share a mirror. */
const MAX_CONCURRENT_REQUESTS = 4;

export async function makeDueRequests(deps: AppDeps): Promise<void> {
  const limit = pLimit(MAX_CONCURRENT_REQUESTS);
  const advance = async (cluster: ClusterConfig): Promise<void> => {
    await limit(() => skipIfInterrupted(requestRest(deps, cluster).then(() => advanceSchedule(deps, cluster)))).catch(
      (cause: unknown) => deps.log.error('scheduled request failed', { cluster: cluster.name }, cause),
    );
    await Promise.all(listFollowing(cluster).map(advance));
  };
  const listFollowing = (first: ClusterConfig | undefined): readonly ClusterConfig[] =>
    deps.clusters.filter((cluster) => findScheduledFirst(deps.clusters, cluster)?.name === first?.name);
  await Promise.all(listFollowing(undefined).map(advance));
}
