/** Implements `doctor`: checks Lockstep's prerequisites, and whether its alerts would reach anyone. */
import { doctorData, doctorDetailMessage, doctorMessage } from '../../chat/views/doctor.ts';
import { selectClusters } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { isStandaloneConsole } from '../routing/card-addresses.ts';
import { runDoctorChecks } from '../status/doctor-checks.ts';
import { getServiceOutlets } from './alert-outlets.ts';
import { checkAlertReach } from './alert-reach.ts';

export async function doctor(ctx: CommandContext, name: string | null): Promise<void> {
  const { deps } = ctx;
  const clusters = selectClusters(ctx, name);
  // A standalone console does not have the service's outlets, so this is one of its local checks.
  const alerts = isStandaloneConsole(deps.chats) ? [] : checkAlertReach(deps.store, clusters, getServiceOutlets(deps));
  const isSelected = (cluster: string): boolean => clusters.some((each) => each.name === cluster);
  const checks = [...(await runDoctorChecks(deps, clusters)), ...alerts].filter(
    (check) => check.clusters?.every(isSelected) ?? true,
  );
  const root = await ctx.post({ message: doctorMessage(checks), data: doctorData(checks) });
  const problemCount = checks.filter(({ state }) => state !== 'ok').length;
  if (problemCount > 0)
    await ctx.post({ message: doctorDetailMessage(checks), data: null }, ctx.address.thread ?? root);
}
