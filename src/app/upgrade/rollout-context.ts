/** What an upgrade's card says about the same release on the other clusters. */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { isDowngrade, type Plan } from '../../domain/plan/plan.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { formatIncidentAfterRelease, formatRolloutWarning } from '../../messages/rollout.ts';
import { findRolloutObstacle, toRelease } from '../../planner/rollout.ts';
import type { UpgradeCardContext } from '../../procedures/procedure.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { visibleClusters } from '../context/role-checks.ts';
import { probeCluster, REPORT_POLICY } from '../status/probe-cluster.ts';

/** An incident counts as following an upgrade if it opens within this time. */
const SUSPECT_MS = DAY_MS;
const RECENT = 20;

export async function loadRolloutContext(
  ctx: CommandContext,
  cluster: ClusterConfig,
  plan: Plan,
): Promise<Pick<UpgradeCardContext, 'after' | 'warnings'>> {
  const { upgrade, startsAt } = plan;
  if (upgrade === undefined || isDowngrade(plan)) return {};
  const others = visibleClusters(ctx.person, ctx.deps.clusters).filter(({ name }) => name !== cluster.name);
  const warnings = (await Promise.all(others.map((other) => listIncidentWarnings(ctx, other, upgrade.version)))).flat();
  const first = findCluster(ctx.deps, cluster.upgradeAfter ?? '');
  if (first === undefined) return { warnings };
  if (startsAt !== undefined) return { after: first.name, warnings };
  const { diagnosis } = await probeCluster(ctx, first, REPORT_POLICY);
  const obstacle = findRolloutObstacle(upgrade, diagnosis, await ctx.deps.store.findOpenIncident(first.name));
  return { warnings: [...(obstacle === null ? [] : [formatRolloutWarning(first.name, obstacle)]), ...warnings] };
}

async function listIncidentWarnings(
  { deps: { store } }: CommandContext,
  { name: cluster }: ClusterConfig,
  version: string,
): Promise<readonly string[]> {
  const runs = await store.listRuns({ cluster, limit: RECENT });
  const startedAt = runs.find(
    (run) =>
      run.startedAt !== null &&
      !isDowngrade(run.plan) &&
      toRelease(run.plan.upgrade?.version ?? '') === toRelease(version),
  )?.startedAt;
  if (startedAt == null) return [];
  const incident = (await store.listIncidents({ cluster, limit: RECENT })).findLast(
    ({ opened, severity }) => severity !== 'minor' && opened.at >= startedAt && opened.at - startedAt <= SUSPECT_MS,
  );
  return incident === undefined ? [] : [formatIncidentAfterRelease(incident, incident.opened.at - startedAt)];
}
