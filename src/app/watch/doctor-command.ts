/** Implements `doctor`: checks Lockstep's prerequisites, and whether its alerts would reach anyone. */
import { progressMessage } from '../../chat/views/answers.ts';
import { doctorData, doctorDetailMessage, doctorMessage } from '../../chat/views/doctor.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { selectClusters } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { DoctorCheck } from '../context/deps.ts';
import { isStandaloneConsole } from '../routing/card-addresses.ts';
import { runDoctorChecks } from '../status/doctor-checks.ts';
import { getServiceOutlets } from './alert-outlets.ts';
import { checkAlertReach } from './alert-reach.ts';

const PROGRESS_AFTER_MS = 2_000;

export async function doctor(ctx: CommandContext, name: string | null): Promise<void> {
  const { deps } = ctx;
  const clusters = selectClusters(ctx, name);
  // A standalone console does not have the service's outlets, so this is one of its local checks.
  const alerts = isStandaloneConsole(deps.chats) ? [] : checkAlertReach(deps.store, clusters, getServiceOutlets(deps));
  const isSelected = (cluster: string): boolean => clusters.some((each) => each.name === cluster);
  const checks = [...(await runChecks(ctx, clusters)), ...alerts].filter(
    (check) => check.clusters?.every(isSelected) ?? true,
  );
  const root = await ctx.post({ message: doctorMessage(checks), data: doctorData(checks) });
  const problemCount = checks.filter(({ state }) => state !== 'ok').length;
  if (problemCount > 0)
    await ctx.post({ message: doctorDetailMessage(checks), data: null }, ctx.address.thread ?? root);
}

/** If the checks are slow, a console is told which ones are left. */
async function runChecks(ctx: CommandContext, clusters: readonly ClusterConfig[]): Promise<readonly DoctorCheck[]> {
  let progress = '';
  const checks = runDoctorChecks(ctx.deps, clusters, (line) => (progress = line));
  if (ctx.address.platform !== 'console') return checks;
  const ended = new AbortController();
  const isSlow = ctx.deps.timers.sleep(PROGRESS_AFTER_MS, ended.signal).then((result) => result === 'elapsed');
  if (await Promise.race([checks.then(() => false), isSlow]).finally(() => ended.abort()))
    await ctx.post({ message: progressMessage(progress), data: null, interim: true });
  return checks;
}
