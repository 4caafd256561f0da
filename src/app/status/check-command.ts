/**
 * Implements `check`: probes a cluster and reports whether changing to a given LXD version would leave it unable to
 * start. Read-only.
 */
import { checkMessage } from '../../chat/views/answers.ts';
import type { CheckData } from '../../domain/json-output.ts';
import { checkVersionChange, type VersionCheckResult } from '../../domain/diagnosis/versions/check-version-change.ts';
import { findChannelHead, parseChannel } from '../../domain/observation/channel.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import type { ChannelHead } from '../../domain/observation/snap-updates.ts';
import { formatChannelRelease, formatUpgradeTargetError } from '../../messages/answers/upgrade.ts';
import { formatCheckReason } from '../../messages/check-reasons.ts';
import type { CommandContext } from '../context/command-context.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import { type ClusterInspection, inspectCluster } from './inspect-cluster.ts';
import { mono, nextCommand, text } from '../../chat/build.ts';
import { adviceBlocks } from '../../chat/views/status.ts';
import { assessHealth } from '../../domain/diagnosis/health.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { adaptAdvice } from '../../planner/remediation/adapt-advice.ts';
import { ANSWER_CARD } from '../../messages/cards/answers.ts';
import { formatOutageHeadline, listMemberStates } from '../../messages/cards/headline.ts';
import { formatPlainFindingTitle } from '../../messages/findings/index.ts';
import { findActiveRun } from './active-run.ts';
import { getPackaging, listInstalledPackages } from '../../domain/observation/packaging.ts';
import { formatRefusalReason } from '../../messages/refusals/index.ts';
import { buildClusterRefusal } from '../context/role-checks.ts';
import { lxdCommand } from '../../domain/common/rich-text.ts';
import { renderRefusal } from '../context/error-replies.ts';

export async function handleCheck(ctx: CommandContext, name: string, to: string): Promise<void> {
  const cluster = requireCluster(ctx.deps, name);
  const inspection = await inspectCluster(ctx, cluster);
  const pkg = getPackaging(inspection.diagnosis);
  if (!pkg.hasSnapd) {
    const reason = {
      code: 'not-a-snap',
      text: formatRefusalReason(
        { of: 'packaging-lacks', trait: 'hasSnapd', packages: listInstalledPackages(inspection.observation.members) },
        pkg,
      ),
    } as const;
    const refusal = buildClusterRefusal(cluster, [reason], lxdCommand(`status ${cluster.name}`));
    await inspection.answer(renderRefusal(ANSWER_CARD.cannotCheck(cluster.name), refusal));
    return;
  }
  const tracking = inspection.observation.members.flatMap(({ facts }) => facts?.snap?.tracking ?? []);
  const channel = parseChannel(to, tracking[0] ?? null);
  const { result, notes, revision } =
    channel === null ? await checkVersion(ctx, inspection, to) : await checkChannel(ctx, inspection, channel);
  const run = await findActiveRun(ctx, cluster);
  const advice = adaptAdvice({ ...inspection, releases: ctx.deps.releases }, run);
  const health = assessHealth(advice);
  const data: CheckData = {
    kind: 'check',
    cluster: cluster.name,
    to,
    verdict: result.verdict,
    count: result.count,
    schema: result.schema,
    fixedIn: result.fixedIn,
    order: result.order,
    reasons: [
      ...(health === 'ok' ? [] : describeState(advice, result)),
      ...notes,
      ...result.reasons.map((one) => formatCheckReason(one, pkg)),
    ],
  };
  const isInstalled = result.verdict === 'safe' && isInstalledEverywhere(advice, revision ?? to.trim());
  const change = isInstalled ? null : findChangeCommand(cluster.name, to.trim(), result);
  const afterward = change === null || run !== null ? [] : [text(ANSWER_CARD.whenHealthy(), mono(`/lxd ${change}`))];
  const next =
    health === 'ok' && run === null
      ? [nextCommand(change ?? `status ${cluster.name}`)]
      : [...adviceBlocks(advice, run, pkg), ...afterward];
  await inspection.answer({ message: checkMessage(data, { health, isInstalled }, next), data });
}

/** Says what is wrong with the cluster, as far as the reasons for the verdict do not. */
function describeState(diagnosis: Diagnosis, { reasons }: VersionCheckResult): readonly string[] {
  const outage = formatOutageHeadline(listMemberStates(diagnosis), getPackaging(diagnosis));
  const causes = diagnosis.findings
    .slice(0, 1)
    .filter(({ kind }) => !reasons.some((reason) => reason.of === 'to-settle' && reason.finding.kind === kind));
  const problems = [
    ...(outage === null ? [] : [outage]),
    ...causes.map((one) => formatPlainFindingTitle(one, getPackaging(diagnosis))),
  ];
  return problems.length === 0 ? [] : [ANSWER_CARD.clusterState(problems)];
}

/** `target` is a snap revision or a version. */
function isInstalledEverywhere({ members }: Diagnosis, target: string): boolean {
  return members.every(({ revision, version }) =>
    [revision, version, parseReleaseVersion(version ?? '')].includes(target),
  );
}

/** Returns the command that makes the change safely, or null if there is none. */
function findChangeCommand(cluster: string, to: string, { verdict, reasons }: VersionCheckResult): string | null {
  if (verdict === 'safe') return `upgrade ${cluster} --to ${to}`;
  const isDowngrade = reasons.some(({ of }) => of === 'planned-downgrade');
  return isDowngrade ? `recover ${cluster} --strategy planned-downgrade --to ${to} --dry-run` : null;
}

interface CheckOutcome {
  readonly result: VersionCheckResult;
  /** Sentences about the target, which precede the reasons for the verdict. */
  readonly notes: readonly string[];
  /** The revision that the requested channel has now. */
  readonly revision?: string;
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
    revision: head.revision,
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
