/** Implements the commands that request an operation, such as `hold` and `restart`. */
import { requireRunId } from '../../domain/common/ids.ts';
import { declaresDead, type Operation } from '../../domain/common/operation-names.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { planOperation } from '../../planner/plan-operation.ts';
import { formatRefusedCommandTitle } from '../../messages/answers/refusal-titles.ts';
import type { CommandContext } from '../context/command-context.ts';
import { refuse } from '../context/error-replies.ts';
import { listModeChoices } from './evacuation-mode.ts';
import { checkBeforeProbe, type Planning, requestPlan } from './request-plan.ts';
import { previewUpdates, stageUpdates } from './stage-updates.ts';
import type { StagedUpdates } from '../../domain/plan/operations/host-updates.ts';
import type { StrategyInput } from '../../procedures/shared/planner-context.ts';
import { getRules } from '../../procedures/index.ts';
import type { ProbeResult } from '../../planner/inconclusive.ts';
import type { PlannerResult } from '../../planner/planner-result.ts';
import { loadIncidentDetails } from '../incident/incidents.ts';

/** The values of the options that every operation has. */
export interface OperationValues {
  readonly at: string | null;
  readonly reason: string | null;
  readonly 'dry-run': boolean;
}

/** `staged` are updates that the hosts already have, and that the plan takes as they are. */
export async function requestOperation<N extends Operation>(
  ctx: CommandContext,
  cluster: ClusterConfig,
  request: OperationRequest<N>,
  { at, reason, 'dry-run': dryRun }: OperationValues,
  staged?: StagedUpdates,
): Promise<void> {
  const options = { at, reason, dryRun };
  const refusalTitle = formatRefusedCommandTitle(request.name, cluster.name);
  const refusal = await checkBeforeProbe(ctx, cluster, options, request.name);
  if (refusal !== null) return refuse(ctx, refusalTitle, refusal);
  const buildPlanning = (updates?: StagedUpdates): Planning => ({
    operation: request.name,
    refusalTitle,
    // Routine work opens no incident, but joins an ongoing one if it ends with members online.
    findIncident(diagnosis, { baseline }) {
      if (declaresDead(request.name)) return loadIncidentDetails(ctx.deps.store, cluster.name, diagnosis);
      const incident = ctx.deps.store.findOpenIncident(cluster.name);
      const isOngoing = incident !== null && incident.state !== 'mitigated';
      return isOngoing && baseline.targets.length > 0
        ? { ...loadIncidentDetails(ctx.deps.store, cluster.name, diagnosis), isRoutine: true }
        : null;
    },
    listChoices: (result) => listModeChoices(result, request, options),
    plan: (probed, run) =>
      planRequestedOperation(ctx, cluster, request, probed, {
        run,
        isScheduled: at !== null,
        ...(updates && { updates }),
      }),
  });
  if (!isHostUpdate(request) || staged !== undefined) return requestPlan(ctx, cluster, options, buildPlanning(staged));
  const run = requireRunId(ctx.deps.ids.runId());
  const proceed = (updates: StagedUpdates): Promise<void> =>
    requestPlan(ctx, cluster, options, { ...buildPlanning(updates), run });
  await requestPlan(ctx, cluster, options, {
    ...buildPlanning(),
    run,
    stage: (inspection) =>
      (dryRun ? previewUpdates : stageUpdates)(ctx, { inspection, request, run, refusalTitle, proceed }),
  });
}

function isHostUpdate(request: OperationRequest): request is OperationRequest<'update-hosts'> {
  return request.name === 'update-hosts';
}

/** Reads what the operation needs beyond the probe, and plans it. */
export async function planRequestedOperation(
  { deps }: CommandContext,
  cluster: ClusterConfig,
  request: OperationRequest,
  { observation, diagnosis }: ProbeResult,
  details: Pick<StrategyInput, 'run' | 'isScheduled' | 'updates'>,
): Promise<PlannerResult> {
  const reached = observation.members.filter(({ facts }) => facts !== null).map(({ member }) => member);
  const { needsMaintenanceFacts, needsRaftLogs } = getRules(request);
  const maintenance =
    (needsMaintenanceFacts?.(request)
      ? await deps.maintenance?.read(cluster, reached, request, { observation })
      : null) ?? [];
  const raftLogs = needsRaftLogs ? await deps.raftLogs?.read(cluster, reached) : undefined;
  const settings = { cluster, releases: deps.releases, instances: 'keep', confirmStop: 'at-approval' } as const;
  const host = deps.ownHost === undefined ? {} : { ownHost: deps.ownHost };
  const facts = { observation, diagnosis, maintenance, ...(raftLogs && { raftLogs }) };
  return planOperation({ ...settings, ...details, ...host, ...facts }, request);
}
