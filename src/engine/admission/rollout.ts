/** Holds a scheduled upgrade back unless the cluster that it follows runs the release and has no outage. */
import type { RunEvent } from '../../domain/message-params/event-payloads.ts';
import { isDowngrade } from '../../domain/plan/plan.ts';
import type { Run } from '../../domain/run/run.ts';
import { findRolloutObstacle } from '../../planner/rollout.ts';
import { reprobeCluster } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';

/** It probes that cluster, because monitoring may be off or muted there. */
export async function checkRollout(context: RunContext, { plan }: Run): Promise<RunEvent<'rollout-held'> | null> {
  const { deps } = context;
  const after = (deps.findCluster(plan.cluster) ?? context.cluster).upgradeAfter;
  if (after === undefined || plan.upgrade === undefined || plan.startsAt === undefined || isDowngrade(plan))
    return null;
  const cluster = deps.findCluster(after);
  if (cluster === undefined) return { code: 'rollout-held', after, obstacle: { of: 'unconfigured' } };
  const { diagnosis } = await reprobeCluster({ ...context, cluster });
  const obstacle = findRolloutObstacle(plan.upgrade, diagnosis, await deps.store.findOpenIncident(after));
  return obstacle === null ? null : { code: 'rollout-held', after, obstacle };
}
