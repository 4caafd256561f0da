/**
 * Implements `check`: probes a cluster and reports whether changing to a given LXD version would leave it unable to
 * start. Read-only.
 */
import { checkMessage } from '../../chat/views/answers.ts';
import type { CheckData } from '../../domain/json-output.ts';
import { checkVersionChange, type VersionCheckResult } from '../../domain/diagnosis/check-version-change.ts';
import { findChannelHead, parseChannel } from '../../domain/observation/channel.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import type { ChannelHead } from '../../domain/observation/snap-updates.ts';
import { formatChannelRelease, formatUpgradeTargetError } from '../../messages/answers/upgrade.ts';
import { formatCheckReason } from '../../messages/check-reasons.ts';
import type { CommandContext } from '../context/command-context.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import { type ClusterInspection, inspectCluster } from './inspect-cluster.ts';

export async function handleCheck(ctx: CommandContext, name: string, to: string): Promise<void> {
  const cluster = requireCluster(ctx.deps, name);
  const inspection = await inspectCluster(ctx, cluster);
  const tracking = inspection.observation.members.flatMap(({ facts }) => facts?.snap?.tracking ?? []);
  const channel = parseChannel(to, tracking[0] ?? null);
  const { result, notes } =
    channel === null ? await checkVersion(ctx, inspection, to) : await checkChannel(ctx, inspection, channel);
  const data: CheckData = {
    kind: 'check',
    cluster: cluster.name,
    to,
    verdict: result.verdict,
    count: result.count,
    schema: result.schema,
    fixedIn: result.fixedIn,
    order: result.order,
    reasons: [...notes, ...result.reasons.map(formatCheckReason)],
  };
  await inspection.answer({ message: checkMessage(data), data });
}

interface CheckOutcome {
  readonly result: VersionCheckResult;
  /** Sentences about the target, which precede the reasons for the verdict. */
  readonly notes: readonly string[];
}

async function checkVersion(ctx: CommandContext, inspection: ClusterInspection, to: string): Promise<CheckOutcome> {
  const { observation, diagnosis } = inspection;
  const { releases } = ctx.deps;
  const result = checkVersionChange(observation, diagnosis, releases, to);
  if (!result.reasons.some(({ of }) => of === 'unlisted')) return { result, notes: [] };
  const published = (await fetchChannelHeads(ctx, inspection)).map(({ version }) => version);
  return { result: checkVersionChange(observation, diagnosis, releases, to, published), notes: [] };
}

/** Checks the release that the channel has now. */
async function checkChannel(
  ctx: CommandContext,
  inspection: ClusterInspection,
  channel: string,
): Promise<CheckOutcome> {
  const { observation, diagnosis } = inspection;
  const heads = channel.split('/').length === 2 ? await fetchChannelHeads(ctx, inspection) : [];
  const head = findChannelHead(heads, channel);
  if (head === null) {
    const result: VersionCheckResult = {
      to: channel,
      verdict: 'unknown',
      count: null,
      schema: null,
      fixedIn: null,
      order: [],
      reasons: [],
    };
    return { result, notes: [formatUpgradeTargetError({ of: 'no-channel', channel })] };
  }
  const version = parseReleaseVersion(head.version) ?? head.version;
  return {
    result: checkVersionChange(observation, diagnosis, ctx.deps.releases, version, [head.version]),
    notes: [formatChannelRelease(channel, head)],
  };
}

/** Returns the current release of each snap channel, as seen by the first reachable member. */
async function fetchChannelHeads(
  { deps, detached }: CommandContext,
  { cluster, diagnosis }: ClusterInspection,
): Promise<readonly ChannelHead[]> {
  const reachableName = diagnosis.members.find(({ reachable }) => reachable)?.member;
  const member = cluster.members.find(({ name }) => name === reachableName);
  const heads = member === undefined ? [] : await deps.offers?.channels(cluster, member, detached);
  return heads ?? [];
}
