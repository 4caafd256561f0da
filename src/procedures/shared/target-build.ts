/**
 * Resolves the build that all members should have: the newest installed build, or one requested by version or revision.
 * Its API extension count must be measured on a member, and its revision must be known for each architecture. Otherwise
 * the result is a refusal reason, never a guess.
 */
import { getCommonFixStatus } from '../../domain/diagnosis/facts/installed-binary.ts';
import type { TargetRefusalParams } from '../../domain/plan/refusal-params.ts';
import { getPlatform } from '../../domain/observation/package-version.ts';
import { listInstalledSeries, parseReleaseVersion, type Release, findTrack } from '../../domain/observation/release.ts';
import { findClusterTrack, isOffTrack } from './builds.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';

export interface TargetBuild {
  /** The version as `snap list` prints it, or the release number. Null if the revision matches several releases. */
  readonly version: string | null;
  readonly extensions: number;
  readonly schema: number;
  readonly localSchema: number | null;
  /**
   * Whether this LXD has the downgrade fix (canonical/lxd#15314), with which it waits for the other members and
   * corrects its own row in the nodes table.
   */
  readonly hasFix: boolean | null;
  /** The release track, or null if the revision matches no release on the members' current tracks. */
  readonly series: string | null;
  readonly lts: boolean;
  /** Maps each platform to its revision. For the snap, the platform is the architecture. */
  readonly revisions: ReadonlyMap<string, string>;
}

export type TargetBuildResult =
  | { readonly kind: 'target'; readonly target: TargetBuild }
  | { readonly kind: 'unknown'; readonly reason: TargetRefusalParams };

/** A build that a member has installed or retains. */
export interface AvailableBuild {
  readonly architecture: string;
  readonly revision: string;
  readonly version: string | null;
  readonly extensions: number;
  readonly schema: number;
  readonly localSchema: number | null;
}

const REVISION = /^x?[1-9]\d{0,8}$/;

export function resolveRequestedTarget(context: PlannerContext, to: string): TargetBuildResult {
  const text = to.trim();
  const found = context.reached.flatMap(listAvailableBuilds);
  if (REVISION.test(text)) {
    const matching = found.filter(({ revision }) => revision === text);
    return matching.length === 0 ? unknownTarget({ of: 'no-revision-kept' }) : toTargetBuild(context, matching);
  }
  const [version, track] = [parseReleaseVersion(text), findTrack(context.releases, text)];
  if (version === null || track === null) return unknownTarget({ of: 'no-version' });
  const matching = found.filter((build) => matchesRelease(context, build, { version, series: track.series }, text));
  return matching.length === 0 ? unknownTarget({ of: 'nobody-has', version }) : toTargetBuild(context, matching);
}

/**
 * Returns the target for aligning members: the newest installed build, ignoring members that left the cluster's track.
 * The result is unknown if two versions share the highest API extension count.
 */
export function resolveNewestTarget(context: PlannerContext): TargetBuildResult {
  const clusterTrack = findClusterTrack(context);
  const builds = context.reached
    .filter((member) => !isOffTrack(context, member, clusterTrack))
    .flatMap((member) => listAvailableBuilds(member).filter(({ revision }) => revision === member.revision))
    .filter(({ version }) => version !== null);
  const extensions = Math.max(0, ...builds.map((build) => build.extensions));
  const highest = builds.filter((build) => build.extensions === extensions);
  if (new Set(highest.map(({ version }) => version)).size > 1) {
    return unknownTarget({ of: 'several-highest' });
  }
  return highest.length === 0 ? unknownTarget({ of: 'nobody-measured' }) : toTargetBuild(context, highest);
}

/** Returns the installed or retained build that has exactly `count` API extensions. */
export function resolveTargetByCount(context: PlannerContext, count: number): TargetBuildResult {
  const matching = context.reached.flatMap(listAvailableBuilds).filter(({ extensions }) => extensions === count);
  return matching.length === 0
    ? unknownTarget({ of: 'nobody-keeps', extensions: count })
    : toTargetBuild(context, matching);
}

function listAvailableBuilds(member: ReachedMember): readonly AvailableBuild[] {
  const { facts, revision, version, installed, architecture } = member;
  const retained = facts.binaries.flatMap((binary) =>
    binary.revision === null || binary.extensions === null || binary.schema === null
      ? []
      : [
          {
            architecture: architecture ?? '',
            revision: binary.revision,
            version: binary.revision === revision ? version : (facts.keptVersions?.[binary.revision] ?? null),
            extensions: binary.extensions,
            schema: binary.schema,
            localSchema: binary.localSchema,
          },
        ],
  );
  if (revision === null || installed === null || installed.schema === null) return retained;
  if (installed.source === 'table') return retained;
  const { extensions, schema } = installed;
  return [...retained, { architecture: architecture ?? '', revision, version, extensions, schema, localSchema: null }];
}

/**
 * Whether the build is the requested release. A retained binary with an unreadable version matches if its API extension
 * count and schema match no other release on the track.
 */
function matchesRelease(
  context: PlannerContext,
  build: AvailableBuild,
  release: Pick<Release, 'version' | 'series'>,
  requested: string,
): boolean {
  if (build.version !== null) return build.version === requested || parseReleaseVersion(build.version) === requested;
  const matching = listMatchingReleases(context, build).filter(({ series }) => series === release.series);
  return (
    parseReleaseVersion(requested) === requested && matching.length === 1 && matching[0]?.version === release.version
  );
}

function listMatchingReleases(context: PlannerContext, { extensions, schema }: AvailableBuild): readonly Release[] {
  return context.releases.releases.filter((one) => one.extensions === extensions && one.schema === schema);
}

export function toTargetBuild(context: PlannerContext, builds: readonly AvailableBuild[]): TargetBuildResult {
  const first = builds[0];
  if (first === undefined) return unknownTarget({ of: 'no-build' });
  if (builds.some((build) => build.extensions !== first.extensions || build.schema !== first.schema)) {
    return unknownTarget({ of: 'several-binaries' });
  }
  const revisions = new Map<string, string>();
  for (const build of builds) {
    const platform = getPlatform(build);
    if ((revisions.get(platform) ?? build.revision) !== build.revision) {
      return unknownTarget({ of: 'several-revisions' });
    }
    revisions.set(platform, build.revision);
  }
  const version = builds.find((build) => build.version !== null)?.version ?? null;
  const label = version === null ? null : findTrack(context.releases, version);
  const present = listInstalledSeries(context.releases, context.reached);
  const same = listMatchingReleases(context, first).filter(({ series }) => present.includes(series));
  const release = label ?? (new Set(same.map((one) => one.series)).size === 1 ? (same[0] ?? null) : null);
  return {
    kind: 'target',
    target: {
      version: version ?? (same.length === 1 ? (same[0]?.version ?? null) : null),
      extensions: first.extensions,
      schema: first.schema,
      localSchema: builds.find(({ localSchema }) => localSchema !== null)?.localSchema ?? null,
      hasFix: label?.hasFix ?? getCommonFixStatus(same),
      series: release?.series ?? null,
      lts: release?.lts ?? false,
      revisions,
    },
  };
}

function unknownTarget(reason: TargetRefusalParams): TargetBuildResult {
  return { kind: 'unknown', reason };
}
