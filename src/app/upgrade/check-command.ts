/**
 * Implements `check`: probes a cluster and reports whether changing to a given LXD version would leave it unable to
 * start. Read-only.
 */
import { checkMessage } from '../../chat/views/answers.ts';
import type { CheckData } from '../../json/data.ts';
import {
  checkVersionChange,
  type VersionCheckResult,
} from '../../domain/diagnosis/version-change/check-version-change.ts';
import { findChannelHead, parseChannel } from '../../domain/observation/channel.ts';
import { compareBuildVersions } from '../../domain/observation/package-version.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { formatChannelRelease, formatPackageCheck, formatUpgradeTargetError } from '../../messages/answers/upgrade.ts';
import { formatCheckReason } from '../../messages/check-reasons.ts';
import type { CommandContext } from '../context/command-context.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import { findPackageVersion } from './choose-package.ts';
import { fetchListedVersions } from './fetch-candidates.ts';
import { type ClusterInspection, inspectCluster } from '../status/inspect-cluster.ts';
import { mono, nextCommand, text } from '../../chat/build.ts';
import { adviceBlocks } from '../../chat/views/status.ts';
import { assessHealth } from '../../domain/diagnosis/health.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { adaptAdvice } from '../../advice/adapt-advice.ts';
import { ANSWER_CARD } from '../../messages/cards/answers.ts';
import { findHeadline } from '../../messages/cards/headline.ts';
import { listCauseFindings } from '../../domain/problems/symptoms.ts';
import { formatFindingName, formatPlainFindingTitle } from '../../advice/finding-advice.ts';
import { findActiveRun } from '../status/active-run.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

export async function handleCheck(ctx: CommandContext, name: string, to: string): Promise<void> {
  const cluster = requireCluster(ctx.deps, name);
  const inspection = await inspectCluster(ctx, cluster);
  const pkg = getPackaging(inspection.diagnosis);
  const tracking = inspection.observation.members.flatMap(({ facts }) => facts?.snap?.tracking ?? []);
  const channel = parseChannel(to, tracking[0] ?? null);
  const checkSnap = channel === null ? checkVersion : checkChannel;
  const { result, notes, revision } = pkg.hasSnapd
    ? await checkSnap(ctx, inspection, channel ?? to)
    : await checkPackage(ctx, inspection, to.trim());
  const run = findActiveRun(ctx, cluster);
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
  const pkg = getPackaging(diagnosis);
  const headline = findHeadline(diagnosis)?.text;
  const [worst] = listCauseFindings(diagnosis);
  const isOwn = worst !== undefined && formatFindingName(worst, pkg) === headline;
  const isListed = reasons.some((reason) => reason.of === 'to-settle' && reason.finding.kind === worst?.kind);
  const problems = [
    ...(headline === undefined || isOwn ? [] : [headline]),
    ...(worst === undefined || isListed ? [] : [formatPlainFindingTitle(worst, pkg)]),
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
  const isDowngrade = reasons.some(({ of }) => of === 'planned-downgrade');
  return verdict === 'safe' || isDowngrade ? `upgrade ${cluster} --to ${to}` : null;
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
  const published = (await fetchListedVersions(ctx, inspection)).map(({ version }) => version);
  return { result: checkVersionChange(observation, diagnosis, releases, to, published), notes: [] };
}

/** Checks the release that the channel has now. */
async function checkChannel(
  ctx: CommandContext,
  inspection: ClusterInspection,
  channel: string,
): Promise<CheckOutcome> {
  const { observation, diagnosis } = inspection;
  const heads = channel.split('/').length === 2 ? await fetchListedVersions(ctx, inspection) : [];
  const head = findChannelHead(heads, channel);
  if (head === null) return buildOutcome(channel, 'unknown', formatUpgradeTargetError({ of: 'no-channel', channel }));
  const version = parseReleaseVersion(head.version) ?? head.version;
  return {
    result: checkVersionChange(observation, diagnosis, ctx.deps.releases, version, [head.version]),
    notes: [formatChannelRelease(channel, head)],
    revision: head.revision,
  };
}

/** The schema of a package is known only after its download, so a downgrade cannot be judged here. */
async function checkPackage(ctx: CommandContext, inspection: ClusterInspection, to: string): Promise<CheckOutcome> {
  const listed = await fetchListedVersions(ctx, inspection);
  const revision = findPackageVersion(listed, to);
  if (revision === null) return buildOutcome(to, 'unknown', formatUpgradeTargetError({ of: 'no-package', to }));
  const isOlder = inspection.diagnosis.members.some(
    (member) => member.version === null || compareBuildVersions({ ...member, version: revision }, member) < 0,
  );
  return { ...buildOutcome(to, isOlder ? 'unknown' : 'safe', formatPackageCheck(revision, isOlder)), revision };
}

function buildOutcome(to: string, verdict: VersionCheckResult['verdict'], note: string): CheckOutcome {
  return { result: { to, verdict, count: null, schema: null, fixedIn: null, order: [], reasons: [] }, notes: [note] };
}
