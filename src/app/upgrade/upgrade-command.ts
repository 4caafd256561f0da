/**
 * Implements `upgrade`: probes the cluster, stages the same version on every member, probes again to inspect its
 * binary, and submits a plan for approval. None of these steps changes the running LXD.
 */
import { previewMessage, stagedMessage, stagingMessage } from '../../chat/views/staging.ts';
import { listStaleEntries } from '../../domain/diagnosis/health.ts';
import type { RefusalCode } from '../../domain/finding/refusal-codes.ts';
import { type MemberName, requireRunId, type RunId } from '../../domain/common/ids.ts';
import type { UpgradePreviewData } from '../../json/data.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import type { StagingStatus } from '../../domain/observation/snap-updates.ts';
import type { PlanResult } from '../../domain/remediation/plan-result.ts';
import type { Refusal, RefusalReason } from '../../domain/remediation/refusal.ts';
import type { ProbeResult } from '../../planner/inconclusive.ts';
import { planRecovery } from '../../planner/index.ts';
import { markRepair } from '../../planner/repair.ts';
import { predictDowntime, predictWait } from '../../domain/run/downtime.ts';
import type { Run } from '../../domain/run/run.ts';
import { withoutMembers, withoutStaleEntries } from '../../procedures/shared/stale-entries.ts';
import { compilePlan } from '../../lxd/compile.ts';
import {
  formatChannelNotSwitched,
  formatFixAndRetryHint,
  type UpgradeTargetError,
  formatUpgradeTargetHint,
  formatUpgradeTargetError,
} from '../../messages/answers/upgrade.ts';
import { formatPlannerResult } from '../../messages/planner-result.ts';
import { clockTime } from '../../text/time.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { refuse, renderRefusal } from '../context/error-replies.ts';
import { buildClusterRefusal, findRoleRefusal } from '../context/role-checks.ts';
import { buildUserEntry } from '../context/user-entry.ts';
import { quoteIfNeeded } from '../parser/command-definition.ts';
import { submitForApproval } from '../run/draft.ts';
import { repeatStartTime, resolveStartTime } from '../run/start-time.ts';
import { checkBeforeProbe } from '../run/request-plan.ts';
import { saveStagingCard, retainStagedFiles, STAGED_RETENTION_MS, whileStaging } from '../staged-snaps/cleanup.ts';
import { inspectCluster, type ClusterInspection } from '../status/inspect-cluster.ts';
import { planningPolicy, probeCluster } from '../status/probe-cluster.ts';
import { chooseTracking, type Tracking } from './choose-channel.ts';
import { choosePackageTarget } from './choose-package.ts';
import { chooseTarget, type UpgradeCandidates, type UpgradeTarget } from './choose-revision.ts';
import { fetchListedVersions, fetchUpgradeCandidates } from './fetch-candidates.ts';
import { buildAbortActions, endPreparation, renderAborted, runPreparation } from '../run/preparations.ts';
import { createProgressCard } from '../run/progress-card.ts';
import { loadRolloutContext } from '../run/rollout-context.ts';
import { findSourceRefusal, findStagingRefusal, selectStagedVersion } from './staging-refusal.ts';
import { shortVersion } from '../../text/grammar.ts';
import { isOlderRelease } from '../../domain/observation/release.ts';
import { type Direction, formatUpgradeRefusalTitle } from '../../procedures/upgrade/messages.ts';

export interface UpgradeRequest {
  /** A version, revision or channel. Null selects the latest release in the tracked channel. */
  readonly to: string | null;
  readonly at: string | null;
  readonly reason: string | null;
}

/** Number of earlier successful runs to search for a comparable one, from which the upgrade's downtime is predicted. */
const MAX_HISTORY_RUNS = 50;

export async function upgrade(ctx: CommandContext, cluster: ClusterConfig, request: UpgradeRequest): Promise<void> {
  const { deps } = ctx;
  const refusal = await checkBeforeProbe(ctx, cluster, { ...request, dryRun: false }, 'upgrade');
  if (refusal !== null) return refuse(ctx, formatRefusalTitle(cluster), refusal);
  const startsAt = resolveStartTime({ cluster, at: request.at, now: deps.clock.nowMs() });
  if (!startsAt.ok) return ctx.replyPrivately(startsAt.error);
  await runPreparation(ctx, cluster, formatRefusalTitle(cluster), (aborted) =>
    prepare(ctx, cluster, { ...request, startsAt: startsAt.value, aborted }),
  );
}

/** Implements `--dry-run`: shows what can be determined without downloading the snap. */
export async function previewUpgrade(
  ctx: CommandContext,
  cluster: ClusterConfig,
  request: UpgradeRequest,
): Promise<void> {
  const { to, at, reason } = request;
  const roleRefusal = findRoleRefusal(ctx.person, 'operate', cluster);
  if (roleRefusal !== null) return refuse(ctx, formatRefusalTitle(cluster), roleRefusal);
  const startsAt = resolveStartTime({ cluster, at, now: ctx.deps.clock.nowMs() });
  if (!startsAt.ok) return ctx.replyPrivately(startsAt.error);
  const chosen = await chooseUpgrade(ctx, cluster, { to, isDryRun: true });
  if (chosen === null) return;
  const { inspection, candidates, target } = chosen;
  const pkg = getPackaging(inspection.diagnosis);
  const direction = findDirection(inspection, target.version);
  const tracking =
    target.version === null ? null : chooseTracking(candidates, target, target.version, ctx.deps.releases);
  if (tracking?.ok === false)
    return refusePlan(ctx, cluster, noTargetRefusal(cluster, tracking.error), inspection.answer, direction);
  const data: UpgradePreviewData = {
    kind: 'upgrade-preview',
    cluster: cluster.name,
    version: target.version,
    channel: tracking?.value.channel ?? null,
    hold: tracking?.value.hold ?? null,
    members: inspection.observation.members.map(({ member, facts }) => {
      const revision = target.revisions.get(member) ?? '';
      const isPresent = [facts?.package?.version, ...(facts?.binaries ?? []).map((one) => one.revision)].includes(
        revision,
      );
      return { name: member, revision, download: !isPresent };
    }),
  };
  const line = [
    `upgrade ${cluster.name}`,
    ...(to === null ? [] : [`--to ${target.requestedChannel ?? target.to}`]),
    ...(startsAt.value === null ? [] : [`--at "${clockTime(startsAt.value)}"`]),
    ...(reason === null ? [] : [`--reason ${quoteIfNeeded(reason)}`]),
  ].join(' ');
  await inspection.answer({
    message: previewMessage(data, { direction, what: formatTarget(target, pkg), line, startsAt: startsAt.value }, pkg),
    data,
  });
}

/** Repeats a run's original upgrade request. */
export function upgradeAgain(ctx: CommandContext, { cluster, plan, reason }: Run): Promise<void> {
  return upgrade(ctx, requireCluster(ctx.deps, cluster), { to: plan.to ?? null, at: repeatStartTime(plan), reason });
}

interface PreparationRequest extends UpgradeRequest {
  readonly startsAt: number | null;
  readonly aborted: AbortSignal;
}

interface UpgradeChoice {
  readonly inspection: ClusterInspection;
  /** Null for packages. */
  readonly candidates: UpgradeCandidates | null;
  readonly target: UpgradeTarget;
}

async function prepare(ctx: CommandContext, cluster: ClusterConfig, request: PreparationRequest): Promise<void> {
  const chosen = await chooseUpgrade(ctx, cluster, { to: request.to, isDryRun: false });
  if (chosen === null) return;
  const files = { cluster: cluster.name, type: 'upgrade' } as const;
  await whileStaging(ctx.deps, files, () => stageAndPlan(ctx, cluster, chosen, request));
  await saveStagingCard(ctx.deps.store, files, null);
}

/** Probes the cluster and chooses the target. Returns null after replying with a refusal. */
async function chooseUpgrade(
  ctx: CommandContext,
  cluster: ClusterConfig,
  { to, isDryRun }: { readonly to: string | null; readonly isDryRun: boolean },
): Promise<UpgradeChoice | null> {
  const refusalFrom = (probed: ProbeResult): Refusal | null =>
    findPreStagingRefusal(planForTarget(ctx, { ...omitStagedFiles(probed), cluster }, { to, run: null }));
  const inspection = await inspectCluster(
    ctx,
    cluster,
    planningPolicy((probed) => listRefusalCodes(refusalFrom(probed))),
  );
  const refusal = refusalFrom(inspection);
  if (refusal !== null) {
    await refusePlan(ctx, cluster, refusal, inspection.answer, findDirection(inspection, to));
    return null;
  }
  const current = omitStaleEntries(inspection);
  const candidates = getPackaging(current.diagnosis).hasSnapd
    ? await fetchUpgradeCandidates(ctx.deps, current, to)
    : null;
  const listed = candidates === null && isDryRun ? await fetchListedVersions(ctx, current) : null;
  const target = candidates === null ? choosePackageTarget(current.diagnosis, to, listed) : chooseTarget(candidates);
  if (target.ok) return { inspection: current, candidates, target: target.value };
  await refusePlan(
    ctx,
    cluster,
    noTargetRefusal(cluster, target.error),
    inspection.answer,
    findDirection(inspection, to),
  );
  return null;
}

function findDirection({ diagnosis }: ClusterInspection, version: string | null): Direction {
  const installed = diagnosis.members.map((member) => member.version);
  return isOlderRelease(version, installed) ? 'downgrade' : 'upgrade';
}

/** Files from an earlier request are staged again, so they are no reason to refuse this one. */
function omitStagedFiles({ observation, diagnosis }: ProbeResult): ProbeResult {
  const members = observation.members.map((one) =>
    one.facts === null ? one : { ...one, facts: { ...one.facts, staged: null } },
  );
  return { observation: { ...observation, members }, diagnosis };
}

/** Nothing is staged on a member that is no longer in the cluster. */
function omitStaleEntries(inspection: ClusterInspection): ClusterInspection {
  const { observation, diagnosis } = withoutStaleEntries(inspection);
  const cluster = withoutMembers(inspection.cluster, listStaleEntries(inspection.diagnosis));
  return { ...inspection, cluster, observation, diagnosis: { ...inspection.diagnosis, ...diagnosis } };
}

function noTargetRefusal(cluster: ClusterConfig, reason: UpgradeTargetError): Refusal {
  const code = reason.of === 'there-already' ? 'in-step' : 'unknown-version';
  // `in-step` alone would tell a script that the request is fulfilled.
  const switchTo = reason.of === 'there-already' ? reason.switchTo : null;
  const channel: readonly RefusalReason[] =
    switchTo === null ? [] : [{ code: 'strategy-not-available', text: formatChannelNotSwitched(switchTo) }];
  return buildClusterRefusal(
    cluster,
    [{ code, text: formatUpgradeTargetError(reason) }, ...channel],
    formatUpgradeTargetHint(cluster.name, reason),
  );
}

function formatTarget({ version, to }: UpgradeTarget, pkg: Packaging): string {
  if (!pkg.hasSnapd) return version === null ? `the newest ${pkg.product}` : `${pkg.product} ${version}`;
  return version === null ? `revision ${to}` : `LXD ${shortVersion(version)}`;
}

/** Returns the planner's refusal without its `not-staged` reasons, or null if nothing else blocks the upgrade. */
function findPreStagingRefusal(planned: PlanResult): Refusal | null {
  if (planned.kind === 'plan') return null;
  const reasons = planned.refusal.reasons.filter(({ code }) => code !== 'not-staged');
  return reasons.length === 0 ? null : { ...planned.refusal, reasons };
}

function listRefusalCodes(refusal: Refusal | null): readonly RefusalCode[] {
  return refusal?.reasons.map(({ code }) => code) ?? [];
}

type ProbedCluster = Pick<ClusterInspection, 'cluster'> & ProbeResult;

function planForTarget(
  { deps }: CommandContext,
  { cluster, observation, diagnosis }: ProbedCluster,
  options: { readonly to: string | null; readonly run: RunId | null } & Partial<Tracking>,
): PlanResult {
  return formatPlannerResult(
    planRecovery({
      observation,
      diagnosis,
      cluster,
      releases: deps.releases,
      strategy: 'upgrade',
      ...options,
      instances: 'keep',
      confirmStop: 'at-approval',
    }),
  );
}

async function stageAndPlan(
  ctx: CommandContext,
  configured: ClusterConfig,
  { inspection, candidates, target }: UpgradeChoice,
  request: PreparationRequest,
): Promise<void> {
  const { deps, address } = ctx;
  const { cluster } = inspection;
  const { startsAt, reason, aborted } = request;
  const files = { cluster: cluster.name, type: 'upgrade' } as const;
  const card = createProgressCard(ctx, inspection, (id) => saveStagingCard(deps.store, files, { address, id }));
  const endAborted = (): Promise<void> =>
    card.end(
      renderAborted(cluster, aborted, {
        refusalTitle: formatRefusalTitle(cluster),
        command: `upgrade ${cluster.name}`,
      }),
    );
  const targetLabel = formatTarget(target, getPackaging(inspection.diagnosis));
  const buildView = (progress: ReadonlyMap<MemberName, StagingStatus>) => ({
    cluster: cluster.name,
    target: targetLabel,
    progress,
  });
  const actions = buildAbortActions(deps, cluster.name);
  const onProgress = (progress: ReadonlyMap<MemberName, StagingStatus>): void => {
    card.show({ message: stagingMessage(buildView(progress), actions), data: null, interim: true });
  };
  const staging = { cluster, revisions: target.revisions, onProgress, aborted };
  const staged =
    (aborted.aborted ? undefined : await deps.stager?.stage(staging)) ?? new Map<MemberName, StagingStatus>();
  if (aborted.aborted) return endAborted();
  const requested = request.to === null ? null : (target.requestedChannel ?? target.to);
  const failed = findStagingRefusal(inspection, staged, requested);
  if (failed !== null) {
    await retainStagedFiles(deps.store, files, deps.clock.nowMs() + STAGED_RETENTION_MS);
    return refusePlan(ctx, cluster, failed, card.end, findDirection(inspection, target.version));
  }
  const version = selectStagedVersion(staged, requested);
  const direction = findDirection(inspection, version);
  const tracking = chooseTracking(candidates, target, version, deps.releases);
  if (!tracking.ok) return refusePlan(ctx, cluster, noTargetRefusal(cluster, tracking.error), card.end, direction);
  const run = requireRunId(deps.ids.runId());
  const planned = await planStaged(ctx, configured, {
    to: candidates === null ? version : target.to,
    ...tracking.value,
    run,
  });
  if (planned.kind === 'refusal') {
    const isUpToDate = listRefusalCodes(planned.refusal).includes('in-step');
    const unverified = isUpToDate ? findSourceRefusal(inspection, staged, requested) : null;
    return refusePlan(
      ctx,
      cluster,
      unverified ?? withFixHint(cluster, planned.refusal, requested),
      card.end,
      direction,
    );
  }
  const plan =
    startsAt === null ? markRepair(planned.plan, inspection.diagnosis, request.to) : { ...planned.plan, startsAt };
  const sessions = (await deps.stager?.sessions(cluster)) ?? [];
  const earlier = deps.store.listRuns({ cluster: cluster.name, states: ['succeeded'], limit: MAX_HISTORY_RUNS });
  const rollout = await loadRolloutContext(ctx, configured, plan);
  if (aborted.aborted) return endAborted();
  endPreparation(deps, cluster.name, aborted);
  await card.end({ message: stagedMessage(buildView(staged)), data: null });
  await submitForApproval(ctx, cluster, {
    run,
    planned: { ...planned, plan: rollout.plan },
    compiled: compilePlan(rollout.plan),
    reason,
    incident: null,
    upgrade: {
      sessions,
      lastGapMs: predictDowntime(plan, earlier),
      lastWaitMs: predictWait(plan, earlier),
    },
    rollout: rollout.card,
    refusalTitle: formatRefusalTitle(cluster, direction),
  });
}

async function planStaged(
  ctx: CommandContext,
  cluster: ClusterConfig,
  options: Parameters<typeof planForTarget>[2],
): Promise<PlanResult> {
  const planFrom = (probed: ProbeResult): PlanResult => planForTarget(ctx, { ...probed, cluster }, options);
  const policy = planningPolicy((probed) => {
    const answer = planFrom(probed);
    return answer.kind === 'refusal' ? listRefusalCodes(answer.refusal) : [];
  });
  return planFrom(await probeCluster(ctx, cluster, policy));
}

/**
 * Refusal codes for prerequisites of the new LXD version that a member does not meet. Each such refusal includes the
 * command that fixes it.
 */
const FIXABLE_CODES: ReadonlySet<RefusalCode> = new Set([
  'base-missing',
  'snapd-too-old',
  'local-buckets',
  'zfs-unsupported',
]);

function withFixHint(cluster: ClusterConfig, refusal: Refusal, to: string | null): Refusal {
  const isFixable = refusal.reasons.every(({ code }) => FIXABLE_CODES.has(code));
  return isFixable ? { ...refusal, next: formatFixAndRetryHint(cluster.name, to) } : refusal;
}

async function refusePlan(
  ctx: CommandContext,
  cluster: ClusterConfig,
  refusal: Refusal,
  answer: (rendered: RenderedMessage) => Promise<unknown>,
  direction: Direction,
): Promise<void> {
  const reason = {
    code: 'plan-refused',
    reasons: refusal.reasons.map(({ code }) => code),
    strategy: 'upgrade',
  } as const;
  const entry = buildUserEntry(ctx, 'plan-refused', { cluster: cluster.name, run: null }, reason);
  await ctx.deps.store.appendTimeline([entry], ctx.deps.clock.nowMs());
  await answer(renderRefusal(formatRefusalTitle(cluster, direction), refusal));
}

/** The direction is not known before the cluster has been probed. */
function formatRefusalTitle({ name }: ClusterConfig, direction: Direction = 'upgrade'): string {
  return formatUpgradeRefusalTitle(name, direction);
}
