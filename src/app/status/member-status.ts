/** Implements `status MEMBER`: the cluster's status, followed by the member table, which a healthy status card omits. */
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { showMembers } from './listing-commands.ts';
import { showStatus } from './status-command.ts';

export async function showMemberStatus(ctx: CommandContext, cluster: string, sinceMs: number | null): Promise<void> {
  const { prober } = ctx.deps;
  const withProbe = (probe: AppDeps['prober']['probe']): CommandContext => ({
    ...ctx,
    deps: { ...ctx.deps, prober: { probe } },
  });
  // Both cards show the same observation, so that they agree and a silent member is waited for only once.
  let latest: Promise<ClusterObservation> | null = null;
  await showStatus(
    withProbe((...args) => (latest = prober.probe(...args))),
    cluster,
    sinceMs,
  );
  await showMembers(
    withProbe((...args) => latest ?? prober.probe(...args)),
    cluster,
  );
}
