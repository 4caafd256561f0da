/**
 * Implements `check`: probes a cluster and reports whether changing to a given LXD version would leave it unable to
 * start. Read-only.
 */
import { checkMessage } from '../../chat/views/answers.ts';
import type { CheckData } from '../../domain/json-output.ts';
import { checkVersionChange } from '../../domain/diagnosis/check-version-change.ts';
import { formatCheckReason } from '../../messages/check-reasons.ts';
import type { CommandContext } from '../context/command-context.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import { type ClusterInspection, inspectCluster } from './inspect-cluster.ts';

export async function handleCheck(ctx: CommandContext, name: string, to: string): Promise<void> {
  const cluster = requireCluster(ctx.deps, name);
  const inspection = await inspectCluster(ctx, cluster);
  const { observation, diagnosis } = inspection;
  const { releases } = ctx.deps;
  const first = checkVersionChange(observation, diagnosis, releases, to);
  const result = first.reasons.some(({ of }) => of === 'unlisted')
    ? checkVersionChange(observation, diagnosis, releases, to, await fetchPublishedVersions(ctx, inspection))
    : first;
  const data: CheckData = {
    kind: 'check',
    cluster: cluster.name,
    to: result.to,
    verdict: result.verdict,
    count: result.count,
    schema: result.schema,
    fixedIn: result.fixedIn,
    order: result.order,
    reasons: result.reasons.map(formatCheckReason),
  };
  await inspection.answer({ message: checkMessage(data), data });
}

/** Returns the versions in the snap store's channels, as seen by the first reachable member. */
async function fetchPublishedVersions(
  { deps, detached }: CommandContext,
  { cluster, diagnosis }: ClusterInspection,
): Promise<readonly string[]> {
  const reachableName = diagnosis.members.find(({ reachable }) => reachable)?.member;
  const member = cluster.members.find(({ name }) => name === reachableName);
  const heads = member === undefined ? [] : await deps.offers?.channels(cluster, member, detached);
  return (heads ?? []).map(({ version }) => version);
}
