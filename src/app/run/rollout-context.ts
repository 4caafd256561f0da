/** What the card of an upgrade, a host update or a reboot says about the same change on the other clusters. */
import type { ClusterName } from '../../domain/common/ids.ts';
import type { RunType } from '../../domain/common/operation-names.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { UpgradeFacts } from '../../domain/plan/effects.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { loadClusterHistory, loadRolloutChange, loadRolloutEvidence } from '../../engine/admission/rollout.ts';
import {
  formatIncidentAfterRelease,
  formatKnownIncidents,
  formatRolloutWarning,
  formatScheduledRolloutWarning,
  formatUnnamedIncidentAfterRelease,
} from '../../messages/rollout.ts';
import {
  findRolloutObstacle,
  findStartedUpgrade,
  followsFirstCluster,
  forecastUntested,
  isExpected,
  listIncidentsSinceChange,
  type Rollout,
  type RolloutEvidence,
} from '../../planner/rollout.ts';
import type { RolloutCardContext } from '../../procedures/procedure.ts';
import { isOwnChannel } from '../context/audience.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { visibleClusters } from '../context/role-checks.ts';
import { listChannelAddresses } from '../routing/card-addresses.ts';
import { probeCluster, REPORT_POLICY } from '../status/probe-cluster.ts';

/** On a cluster that this one does not follow, an incident is named if it opens within this time after the upgrade. */
const SUSPECT_MS = DAY_MS;

export interface RolloutContext {
  /** The plan with the incidents of which its card warns, so that the approval covers them. */
  readonly plan: Plan;
  readonly card?: RolloutCardContext;
  /** Set if the plan has versions that the first cluster is known to lack at its start. */
  readonly untested?: { readonly first: ClusterName; readonly names: readonly string[] };
}

export async function loadRolloutContext(
  ctx: CommandContext,
  cluster: ClusterConfig,
  plan: Plan,
): Promise<RolloutContext> {
  if (!followsFirstCluster(plan)) return { plan };
  const { upgrade, startsAt, strategy } = plan;
  const first = findCluster(ctx.deps, cluster.upgradeAfter ?? '');
  const elsewhere = upgrade === undefined ? [] : listWarningsFromElsewhere(ctx, cluster, upgrade);
  if (first === undefined) return { plan, card: { warnings: elsewhere } };

  const change = loadRolloutChange(ctx.deps.store, plan, ctx.deps.clock.nowMs());
  const evidence = await loadRolloutEvidence(ctx.deps, first, await probeCluster(ctx, first, REPORT_POLICY), change);
  const names = forecastUntested({ ...plan, change }, evidence);
  if (names.length > 0) return { plan, untested: { first: first.name, names } };
  const resolved = listIncidentsSinceChange(change, evidence).filter(({ state }) => state === 'resolved');
  const knownIncidents = resolved.map(({ id, reopens }) => ({ id, reopens }));
  const warnings = [
    ...listObstacleWarnings(first.name, strategy, { ...plan, change, knownIncidents }, evidence),
    ...(resolved.length === 0 ? [] : [formatKnownIncidents(first.name, resolved, strategy)]),
    ...elsewhere,
  ];
  if (startsAt === undefined) return { plan, card: { warnings } };
  return { plan: resolved.length === 0 ? plan : { ...plan, knownIncidents }, card: { after: first.name, warnings } };
}

function listObstacleWarnings(
  first: string,
  type: RunType,
  rollout: Rollout,
  evidence: RolloutEvidence,
): readonly string[] {
  const obstacle = findRolloutObstacle(rollout, evidence);
  if (obstacle === null) return [];
  if (rollout.startsAt === undefined) return [formatRolloutWarning(first, obstacle, type)];
  return isExpected(obstacle, rollout, evidence) ? [] : [formatScheduledRolloutWarning(first, obstacle, type)];
}

function listWarningsFromElsewhere(
  ctx: CommandContext,
  cluster: ClusterConfig,
  upgrade: UpgradeFacts,
): readonly string[] {
  const others = visibleClusters(ctx.person, ctx.deps.clusters).filter(
    ({ name }) => name !== cluster.name && name !== cluster.upgradeAfter,
  );
  return others.map((other) => listIncidentWarnings(ctx, cluster, other, upgrade)).flat();
}

function listIncidentWarnings(
  { deps }: CommandContext,
  cluster: ClusterConfig,
  other: ClusterConfig,
  upgrade: UpgradeFacts,
): readonly string[] {
  const history = loadClusterHistory(deps.store, other.name);
  const startedAt = findStartedUpgrade(upgrade, history)?.startedAt;
  if (startedAt == null) return [];
  const incident = history.incidents.findLast(
    ({ opened, severity }) => severity !== 'minor' && opened.at >= startedAt && opened.at - startedAt <= SUSPECT_MS,
  );
  if (incident === undefined) return [];
  const mayBeNamed = listChannelAddresses(deps.chats, cluster).every((address) => isOwnChannel(other, address));
  const format = mayBeNamed ? formatIncidentAfterRelease : formatUnnamedIncidentAfterRelease;
  return [format(incident, incident.opened.at - startedAt)];
}
