/**
 * Preconditions of an upgrade: everything that would stop it halfway and can be detected before the first member
 * changes. Checks that need the staged snap come last, so that users do not wait for a download when the upgrade is
 * already known to be blocked.
 */
import { ignoresExpiry, toleratesExpiry } from '../../domain/cluster/certificate.ts';
import { isOnline, isReady } from '../../domain/cluster/liveness.ts';
import { findNewestFatal, isSkewFailure } from '../../domain/diagnosis/facts/log-analysis.ts';
import type { RefusalCode } from '../../domain/finding/refusal-codes.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import { getBlockerCheck } from '../../domain/maintenance/stop-gate.ts';
import { compareVersions, listLtsSeriesBetween, findTrack } from '../../domain/observation/release.ts';
import { guardFindings, guardHealth } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardSnapd, guardTargetSchema } from '../shared/guard-version-change.ts';
import { guardCounts, guardLatentSkew, guardRunning } from '../shared/guard-versions.ts';
import { guardVersionFindings } from '../shared/plan-stops.ts';
import { inPhase, type PlannerContext, type ReachedMember } from '../shared/planner-context.ts';
import { refuseMembersIf, refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import { assessMemberStop, toStopReason } from '../shared/stop-reasons.ts';
import type { VersionChange } from '../shared/version-change.ts';
import { guardZfs } from './preflight.ts';
import { isReleaseBroken, listUnconfigured, resolveStagedChange } from './target.ts';

/** From this version on, LXD does not start if a storage bucket is on a member's local disk. */
const FIRST_VERSION_WITHOUT_LOCAL_BUCKETS = '6.8';

export function findUpgradeBlockers(context: PlannerContext): readonly Reason[] {
  const general = findGeneralBlockers(context);
  const result = resolveStagedChange(context);
  if (result.kind === 'not-staged') {
    const { members } = result;
    return dedupeReasons([
      ...general,
      ...(allHaveRequestedRevision(context)
        ? ALREADY_ON_TARGET
        : [{ code: 'not-staged', says: { of: 'not-staged', members } } as const]),
    ]);
  }
  if (result.kind === 'differs') {
    return dedupeReasons([
      ...general,
      { code: 'unknown-version', says: { of: 'staged-differs', members: result.members } },
    ]);
  }
  const { change } = result;
  return dedupeReasons([
    ...general,
    ...(change.changing.length + listUnconfigured(context).length === 0 ? ALREADY_ON_TARGET : []),
    ...guardStaged(context, change),
    ...guardZfs(context),
    ...guardSnapd(context, change),
    ...guardTargetSchema(context, change),
    ...guardTracks(context, change),
    ...guardBuckets(context, change),
    ...refuseIf(change.rowFix !== 'none' && change.target.hasFix === null, 'unknown-version', { of: 'fix-unknown' }),
    ...refuseIf(change.rowFix === 'stuck', 'somebody-serves', { of: 'rows-stuck' }),
  ]);
}

/**
 * Waits for users' operations on all members, because their restarts follow each other without another wait. Where
 * members are already waiting for the upgrade, an operation may be unable to end before it.
 */
export function guardOperations(context: PlannerContext): readonly Reason[] {
  if (inPhase(context, 'waiting').length > 0) return [];
  return context.reached.filter(isOnline).flatMap(({ member }) =>
    assessMemberStop(context, member, 'daemon')
      .blockers.filter((blocker) => getBlockerCheck(blocker) === 'operations')
      .map((blocker) => toStopReason(member, blocker)),
  );
}

const ALREADY_ON_TARGET: readonly Reason[] = [{ code: 'in-step', says: { of: 'build-already' } }];

/** Refusals that block changes to a failing member, but do not block rolling it back. */
const IGNORED_FOR_ROLLBACK: ReadonlySet<RefusalCode> = new Set(['recover-first', 'crash-loop-other-cause']);

/**
 * Whether the request rolls back a failed upgrade: the new LXD is crash-looping on some members, and the target is the
 * version that the online members still run. The crash loop must not block that rollback.
 */
function isFailedUpgradeRollback(context: PlannerContext): boolean {
  const hasTarget = ({ revision, version }: ReachedMember): boolean =>
    context.input.to === revision || context.input.to === version;
  const serving = inPhase(context, 'serving');
  const failing = inPhase(context, 'crash-looping');
  return serving.length > 0 && failing.length > 0 && serving.every(hasTarget) && !failing.some(hasTarget);
}

/** What installing a package repairs. `guardTargetSchema` refuses a target that is too old for that. */
const REPAIRED_WITH_APT: readonly FindingKind[] = ['package-upgrade-unfinished', 'schema-newer', 'local-schema-newer'];

/**
 * Returns the blockers that apply regardless of the target. Waiting members are allowed, because they are in the middle
 * of an upgrade.
 */
export function findGeneralBlockers(context: PlannerContext): readonly Reason[] {
  const down = inPhase(context, 'stopped', 'crash-looping');
  const isExpected = isFailedUpgradeRollback(context);
  const isAptRepair =
    !context.pkg.hasSnapd && context.input.diagnosis.findings.some(({ kind }) => REPAIRED_WITH_APT.includes(kind));
  const reasons = [
    ...guardMembers(context),
    ...refuseMembersIf(down, () => true, 'recover-first', 'not-up'),
    ...guardLatentSkew(context),
    ...guardCounts(context),
    ...(isAptRepair ? [] : guardRunning(context)),
    ...guardHealth(context),
    ...guardFindings(context, [
      'mixed-binaries',
      'same-count-different-version',
      ...(isAptRepair ? [...REPAIRED_WITH_APT, 'running-differs-from-installed' as const] : []),
    ]),
    // The stop check would refuse too, but only after the download.
    ...(context.reached.every(isReady) ? guardVersionFindings(context) : []),
  ];
  const areRepaired = isAptRepair && down.length > 0 && down.every(isRepairedByInstallation);
  if (isReleaseBroken(context) || areRepaired) return reasons.filter((reason) => !followsFromBrokenRelease(reason));
  return reasons.filter(({ code }) => !isExpected || !IGNORED_FOR_ROLLBACK.has(code));
}

/** The daemon has failed because it is too old, or while apt was waiting for it. The installation starts it again. */
function isRepairedByInstallation({ facts }: ReachedMember): boolean {
  if (facts.package?.isConfigured === false && facts.unit?.activeState === 'failed') return true;
  const fatal = findNewestFatal(facts);
  return isSkewFailure(fatal) || fatal?.pattern === 'schema_too_new' || fatal?.pattern === 'schema_too_new_local';
}

/** A failing daemon is caught in any state, and systemd may have given up on it. Installing a snap starts it again. */
function followsFromBrokenRelease({ code, says }: Reason): boolean {
  return IGNORED_FOR_ROLLBACK.has(code) || says.of === 'daemon-unclear' || says.of === 'voters-stopped';
}

/** Whether every member already has the requested revision, in which case nothing needs to be staged. */
function allHaveRequestedRevision({ input, reached }: PlannerContext): boolean {
  return reached.length > 0 && reached.every(({ revision }) => revision !== null && revision === input.to);
}

function guardStaged(context: PlannerContext, { target }: VersionChange): readonly Reason[] {
  const now = context.input.observation.endedAt;
  const first = context.reached[0]?.facts.staged;
  const needsValidCertificate = !toleratesExpiry(context.reached) || !ignoresExpiry(context.pkg, target.version);
  return [
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.staged?.hasBase === false,
      'base-missing',
      (members) => ({ of: 'base-missing', members, base: first?.base ?? '?' }),
    ),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.staged?.isSnapdTooOld === true,
      'snapd-too-old',
      (members) => ({ of: 'snapd-too-old', members, wanted: first?.snapdWanted ?? '?' }),
    ),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) =>
        needsValidCertificate &&
        (facts.staged?.certificateUntil ?? facts.certificates?.cluster?.notAfter ?? Infinity) <= now,
      'certificate-expired',
      'certificate-expired',
    ),
  ];
}

function rejectsLocalBuckets(version: string): boolean {
  return compareVersions(version, FIRST_VERSION_WITHOUT_LOCAL_BUCKETS) >= 0;
}

function guardBuckets(context: PlannerContext, { target }: VersionChange): readonly Reason[] {
  const { reached } = context;
  const version = target.version ?? '';
  const buckets = Math.max(0, ...reached.map(({ facts }) => facts.staged?.localBuckets ?? 0));
  const refuses = context.pkg.hasSnapd && rejectsLocalBuckets(version);
  // A cluster that is down cannot list its buckets, and is no worse off with another release that rejects them.
  const isNoWorse = isReleaseBroken(context) && reached.every((member) => rejectsLocalBuckets(member.version ?? ''));
  if (refuses && !isNoWorse && reached.every(({ facts }) => (facts.staged?.localBuckets ?? null) === null)) {
    return [{ code: 'probe-incomplete', says: { of: 'buckets-unread' } }];
  }
  return refuseIf(refuses && buckets > 0, 'local-buckets', { of: 'local-buckets', buckets, version });
}

/**
 * An upgrade cannot skip an LTS track, and a downgrade must stay within one LTS track. Tracks that are missing from
 * Lockstep's table of LXD releases are not checked.
 */
function guardTracks(context: PlannerContext, { target, changing }: VersionChange): readonly Reason[] {
  const { releases } = context;
  const highest = context.reached.toSorted(
    (a, b) => (b.installed?.extensions ?? 0) - (a.installed?.extensions ?? 0),
  )[0];
  const from = highest?.version ?? null;
  const track = from === null ? null : findTrack(releases, from);
  if (from === null || track === null || target.series === null) return [];
  const to = target.version ?? target.series;
  if ((highest?.installed?.extensions ?? 0) > target.extensions) {
    // A member that is waiting or crash-looping has never been online with the newer version, so it can be downgraded
    // to any track.
    const wasOnlineWithNewer = changing.some(
      ({ member }) => member.phase === 'serving' && (member.installed?.extensions ?? 0) > target.extensions,
    );
    const isInside = track.series === target.series && track.lts && target.lts;
    return refuseIf(wasOnlineWithNewer && !isInside, 'crossing-tracks', { of: 'cannot-go-lower', from, to });
  }
  const between = listLtsSeriesBetween(releases, track.series, target.series);
  return refuseIf(between.length > 0, 'crossing-tracks', {
    of: 'tracks-skipped',
    from: track.series,
    to: target.series,
    between,
  });
}
