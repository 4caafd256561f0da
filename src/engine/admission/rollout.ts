/** Collects the evidence on which a rollout is decided, and holds a scheduled run back without it. */
import type { ClusterName } from '../../domain/common/ids.ts';
import { isHostMaintenance } from '../../domain/common/operation-names.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { Run } from '../../domain/run/run.ts';
import { formatFindingTitle } from '../../advice/finding-advice.ts';
import { getMaintenanceRound } from '../../planner/maintenance-round.ts';
import {
  type ClusterHistory,
  findRolloutObstacle,
  followsFirstCluster,
  isExpected,
  type RolloutChange,
  type RolloutEvidence,
} from '../../planner/rollout.ts';
import { type HostVersions, listPlannedPackages } from '../../planner/untested-packages.ts';
import { applyAcceptances } from '../../advice/triage.ts';
import type { Store } from '../../ports/store.ts';
import type { RunnerDeps } from '../deps.ts';
import { reprobeCluster, type RunSnapshot } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';

/** An upgrade that is older than this many runs is dated by the change of revision instead. */
const MAX_RUNS = 50;
const MAX_REFUSALS = 50;

export function loadClusterHistory(store: Store, cluster: ClusterName): ClusterHistory {
  const [change] = store.listTimeline({ cluster, kind: 'revision-changed', limit: 1 });
  return {
    runs: store.listRuns({ cluster, limit: MAX_RUNS }),
    incidents: store.listIncidents({ cluster }),
    revisionChangedAt: change === undefined ? null : (change.since ?? change.happenedAt),
  };
}

type EvidenceDeps = Pick<RunnerDeps, 'store' | 'releases' | 'maintenance'>;

export async function loadRolloutEvidence(
  deps: EvidenceDeps,
  cluster: ClusterConfig,
  { observation, diagnosis }: RunSnapshot,
  change: RolloutChange,
): Promise<RolloutEvidence> {
  const { store, releases } = deps;
  const hosts = change.kind === 'packages' ? await readHostVersions(deps, cluster, observation) : [];
  return {
    ...loadClusterHistory(store, cluster.name),
    diagnosis: applyAcceptances(observation, diagnosis, releases),
    idleAt: loadIdleTimes(store, cluster.name),
    hosts,
    problems: observation.known?.problems ?? [],
    formatTitle: (finding) => formatFindingTitle(finding, getPackaging(diagnosis)),
  };
}

async function readHostVersions(
  { maintenance }: EvidenceDeps,
  cluster: ClusterConfig,
  { members }: ClusterObservation,
): Promise<readonly HostVersions[]> {
  const hosts = members.map(async ({ member, facts }): Promise<readonly HostVersions[]> => {
    const packages = facts === null ? undefined : await maintenance?.readPackages(cluster, member);
    if (packages?.ok !== true) return [];
    const { running = '', installed = [] } = facts?.kernels ?? {};
    const kernels = installed.length === 0 ? null : { running, installed: installed.map(({ version }) => version) };
    return [{ member, packages: packages.value, kernels }];
  });
  return (await Promise.all(hosts)).flat();
}

function loadIdleTimes(store: Store, cluster: ClusterName): readonly number[] {
  const refusals = store.listTimeline({ cluster, kind: 'plan-refused', limit: MAX_REFUSALS });
  return refusals.flatMap(({ says: [event] = [], happenedAt }) => {
    if (event?.code !== 'plan-refused' || !isHostMaintenance(event.strategy)) return [];
    return event.reasons.includes('nothing-to-do') ? [happenedAt] : [];
  });
}

export function loadRolloutChange(store: Store, plan: Plan, requestedAt: number): RolloutChange {
  if (plan.upgrade !== undefined) return { kind: 'upgrade', upgrade: plan.upgrade };
  if (plan.strategy === 'update-hosts') return { kind: 'packages', packages: listPlannedPackages(plan) };
  const ownRuns = store.listRuns({ cluster: plan.cluster, states: ['succeeded'], limit: MAX_RUNS });
  return { kind: 'reboot', round: getMaintenanceRound(plan, ownRuns, requestedAt) };
}

/** Returns the cluster that this run must follow, if there is one. */
export function findFirstCluster({ deps, cluster }: RunContext, { plan }: Run): ClusterName | undefined {
  if (plan.startsAt === undefined || !followsFirstCluster(plan)) return undefined;
  return (deps.findCluster(plan.cluster) ?? cluster).upgradeAfter;
}

export interface RolloutHold {
  readonly event: RunEvent<'rollout-held'>;
  /** See `isExpected`. */
  readonly isExpected: boolean;
}

/** It probes the first cluster, because monitoring may be off or muted there. */
export async function checkRollout(context: RunContext, run: Run): Promise<RolloutHold | null> {
  const { deps } = context;
  const after = findFirstCluster(context, run);
  if (after === undefined) return null;
  const held = { code: 'rollout-held', after, strategy: run.strategy } as const;
  const cluster = deps.findCluster(after);
  if (cluster === undefined) return { event: { ...held, obstacle: { of: 'unconfigured' } }, isExpected: false };
  const rollout = { ...run.plan, change: loadRolloutChange(deps.store, run.plan, run.createdAt) };
  const snapshot = await reprobeCluster({ ...context, cluster });
  const evidence = await loadRolloutEvidence(deps, cluster, snapshot, rollout.change);
  const obstacle = findRolloutObstacle(rollout, evidence);
  if (obstacle === null) return null;
  return { event: { ...held, obstacle }, isExpected: isExpected(obstacle, rollout, evidence) };
}
