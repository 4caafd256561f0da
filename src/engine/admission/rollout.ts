/** Collects the evidence on which a rollout is decided, and holds a scheduled run back without it. */
import type { ClusterName } from '../../domain/common/ids.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { Run } from '../../domain/run/run.ts';
import { formatFindingTitle } from '../../advice/finding-advice.ts';
import { getMaintenanceRound, type IdleRequest } from '../../planner/maintenance-round.ts';
import {
  type ClusterHistory,
  findRolloutObstacle,
  followsFirstCluster,
  isExpected,
  type RolloutChange,
  type RolloutEvidence,
} from '../../planner/rollout.ts';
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

export function loadRolloutEvidence(
  { store, releases }: Pick<RunnerDeps, 'store' | 'releases'>,
  { observation, diagnosis }: RunSnapshot,
): RolloutEvidence {
  return {
    ...loadClusterHistory(store, observation.cluster),
    diagnosis: applyAcceptances(observation, diagnosis, releases),
    idleRequests: loadIdleRequests(store, observation.cluster),
    problems: observation.known?.problems ?? [],
    formatTitle: (finding) => formatFindingTitle(finding, getPackaging(diagnosis)),
  };
}

function loadIdleRequests(store: Store, cluster: ClusterName): readonly IdleRequest[] {
  const refusals = store.listTimeline({ cluster, kind: 'plan-refused', limit: MAX_REFUSALS });
  return refusals.flatMap(({ says: [event] = [], happenedAt }) => {
    if (event?.code !== 'plan-refused' || event.strategy === undefined) return [];
    return event.reasons.includes('nothing-to-do') ? [{ type: event.strategy, at: happenedAt }] : [];
  });
}

export function loadRolloutChange(store: Store, plan: Plan, requestedAt: number): RolloutChange {
  if (plan.upgrade !== undefined) return { kind: 'upgrade', upgrade: plan.upgrade };
  const ownRuns = store.listRuns({ cluster: plan.cluster, states: ['succeeded'], limit: MAX_RUNS });
  return { kind: 'maintenance', round: getMaintenanceRound(plan, ownRuns, requestedAt) };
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
  const evidence = loadRolloutEvidence(deps, await reprobeCluster({ ...context, cluster }));
  const rollout = { ...run.plan, change: loadRolloutChange(deps.store, run.plan, run.createdAt) };
  const obstacle = findRolloutObstacle(rollout, evidence);
  if (obstacle === null) return null;
  return { event: { ...held, obstacle }, isExpected: isExpected(obstacle, rollout, evidence) };
}
