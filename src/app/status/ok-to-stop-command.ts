/** Implements `ok-to-stop`: asks the stop gate about one member and shows its answer. Read-only. */
import { okToStopData, okToStopMessage } from '../../chat/views/ok-to-stop.ts';
import { requireMemberName } from '../../domain/common/ids.ts';
import { assessStop, findMaintenanceFacts, type StopGateInput } from '../../domain/maintenance/stop-gate.ts';
import { canChange, requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { inspectCluster } from './inspect-cluster.ts';

export async function showOkToStop(
  ctx: CommandContext,
  clusterName: string,
  memberName: string,
  scope: StopGateInput['scope'],
): Promise<void> {
  const { deps } = ctx;
  const cluster = requireCluster(deps, clusterName);
  const member = requireMemberName(memberName);
  const [{ observation, answer }, maintenance = []] = await Promise.all([
    inspectCluster(ctx, cluster),
    deps.maintenance?.read(cluster, scope === 'daemon' ? [member] : undefined),
  ]);
  const view = {
    cluster: cluster.name,
    scope,
    canChange: canChange(deps, cluster.name),
    assessment: assessStop({ observation, releases: deps.releases, maintenance, member, scope }),
    facts: findMaintenanceFacts(maintenance, member),
  };
  await answer({ message: okToStopMessage(view), data: okToStopData(view) });
}
