/** Implements `ok-to-stop`: asks the stop gate about one member and shows its answer. Read-only. */
import { okToStopData, okToStopMessage } from '../../chat/views/ok-to-stop.ts';
import { requireMemberName } from '../../domain/common/ids.ts';
import { needsReboot } from '../../domain/diagnosis/shared/reboot-need.ts';
import { assessStop } from '../../domain/maintenance/stop-gate.ts';
import { findMaintenanceFacts, type StopGateInput } from '../../domain/maintenance/stop-checks/gate-input.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { inspectCluster } from './inspect-cluster.ts';
import { planOperation } from '../../planner/plan-operation.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { getDiagnosisContext } from '../../domain/diagnosis/diagnosis-context.ts';

export async function showOkToStop(
  ctx: CommandContext,
  clusterName: string,
  memberName: string,
  scope: StopGateInput['scope'],
): Promise<void> {
  const { deps } = ctx;
  const cluster = requireCluster(deps, clusterName);
  const member = requireMemberName(memberName);
  const inspecting = inspectCluster(ctx, cluster);
  const evacuation = { name: 'evacuate', members: [member], options: { 'move-instances': true } } as const;
  const [{ observation, diagnosis, answer }, maintenance = []] = await Promise.all([
    inspecting,
    scope === 'daemon'
      ? deps.maintenance?.read(cluster, [member])
      : deps.maintenance?.read(cluster, undefined, evacuation, inspecting),
  ]);
  const settings = {
    cluster,
    releases: deps.releases,
    instances: 'keep',
    confirmStop: 'at-approval',
    run: null,
  } as const;
  const input = { ...settings, ...(deps.ownHost && { ownHost: deps.ownHost }), observation, diagnosis, maintenance };
  const request = { name: scope === 'daemon' ? 'restart' : 'reboot', members: [member], options: {} } as const;
  const own = observation.members.find((one) => one.member === member);
  const facts = findMaintenanceFacts(maintenance, member);
  const view = {
    cluster: cluster.name,
    scope,
    canPlan: planOperation(input, request).kind === 'plan',
    assessment: assessStop(getDiagnosisContext(observation, deps.releases), {
      maintenance,
      member,
      scope,
      findings: diagnosis.findings,
    }),
    facts,
    needsReboot: own === undefined ? null : needsReboot(own, facts?.outdatedServices),
  };
  await answer({
    message: okToStopMessage(view, getPackaging(diagnosis)),
    data: okToStopData(view, getPackaging(diagnosis)),
  });
}
