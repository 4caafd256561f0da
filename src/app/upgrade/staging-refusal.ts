/** Decides whether what the members have staged can be used for an upgrade. */
import type { MemberName } from '../../domain/common/ids.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import { areEquivalentBuilds, getPlatform, matchesPackageVersion } from '../../domain/observation/package-version.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { StagingStatus } from '../../domain/observation/snap-updates.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import { formatFixAndRetryHint, formatStagedMismatch } from '../../messages/answers/upgrade.ts';
import { formatStagingFailure } from '../../messages/staging.ts';
import { buildClusterRefusal } from '../context/role-checks.ts';
import type { ClusterInspection } from '../status/inspect-cluster.ts';

type StagedMembers = ReadonlyMap<MemberName, StagingStatus>;
type ProbedCluster = Pick<ClusterInspection, 'cluster' | 'diagnosis'>;

/** Returns a refusal if staging failed on a member, or if the members' files do not belong together. */
export function findStagingRefusal(probed: ProbedCluster, staged: StagedMembers, to: string | null): Refusal | null {
  return (
    refuseFailures(probed, [...staged]) ?? refuseOtherBuild(probed, staged, to) ?? refuseMismatch(probed, staged, to)
  );
}

/**
 * Returns a refusal if a member's apt sources may hide a newer version, so that there is no evidence for "nothing to
 * do". A request for exactly the installed version needs no source.
 */
export function findSourceRefusal(probed: ProbedCluster, staged: StagedMembers, to: string | null): Refusal | null {
  const failures = [...staged].flatMap(([member, status]) =>
    status.kind === 'ready' && status.sourceFailure !== undefined && status.version !== to
      ? [[member, status.sourceFailure] as const]
      : [],
  );
  return refuseFailures(probed, failures);
}

/** Returns the staged version, and of several builds the requested one. */
export function selectStagedVersion(staged: StagedMembers, to: string | null): string {
  const versions = [...staged.values()].flatMap((one) => (one.kind === 'ready' ? [one.version] : []));
  return versions.find((version) => to !== null && matchesPackageVersion(version, to)) ?? versions[0] ?? '';
}

function refuseFailures(
  { cluster, diagnosis }: ProbedCluster,
  statuses: readonly (readonly [MemberName, StagingStatus])[],
): Refusal | null {
  const pkg = getPackaging(diagnosis);
  const failures = statuses.flatMap(([member, status]) =>
    status.kind === 'refused' || status.kind === 'no-answer' ? [formatStagingFailure(member, status, pkg)] : [],
  );
  const [first] = failures;
  if (first === undefined) return null;
  const reasons = failures.map(({ code, text }) => ({ code, text }));
  return buildClusterRefusal(cluster, reasons, first.next);
}

/** A member that lacks the requested package stages its own build of that release, so at least one must have it. */
function refuseOtherBuild(probed: ProbedCluster, staged: StagedMembers, to: string | null): Refusal | null {
  if (to === null || getPackaging(probed.diagnosis).hasSnapd) return null;
  if (matchesPackageVersion(selectStagedVersion(staged, to), to)) return null;
  const failure: StagingStatus = { kind: 'refused', reason: 'no-package-version', values: {} };
  return refuseFailures(
    probed,
    [...staged.keys()].map((member) => [member, failure]),
  );
}

function refuseMismatch(probed: ProbedCluster, staged: StagedMembers, to: string | null): Refusal | null {
  const { cluster, diagnosis } = probed;
  const pkg = getPackaging(diagnosis);
  const builds = diagnosis.members.flatMap(({ member, architecture }) => {
    const status = staged.get(member);
    return status?.kind === 'ready' ? [{ ...status, member, architecture }] : [];
  });
  const differing =
    pkg.hasSnapd || areEquivalentBuilds(builds)
      ? groupBy(builds, getPlatform).find((group) => new Set(group.map(({ sha256 }) => sha256)).size > 1)
      : builds;
  if (differing === undefined) return null;
  const reason = { code: 'not-staged', text: formatStagedMismatch(differing, pkg) } as const;
  return (
    findSourceRefusal(probed, staged, to) ??
    buildClusterRefusal(cluster, [reason], formatFixAndRetryHint(cluster.name, to))
  );
}
