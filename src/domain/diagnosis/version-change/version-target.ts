/**
 * Resolves the target of a version change to its API extension count and schema versions. A revision can be resolved
 * only if a member still has its binary. A version is looked up in Lockstep's table of LXD releases, but a binary
 * measured on a member takes precedence.
 */
import type { BinaryFacts } from '../../observation/observation.ts';
import {
  findRelease,
  listInstalledSeries,
  type Release,
  type ReleaseTable,
  parseReleaseVersion,
  findTrack,
} from '../../observation/release.ts';
import type { ReachableMember, DiagnosisContext } from '../diagnosis-context.ts';
import { getCommonFixStatus } from '../facts/installed-binary.ts';
import type { VersionCheckReason } from './version-check-reasons.ts';

export interface VersionTarget {
  readonly extensions: number;
  readonly schema: number | null;
  readonly localSchema: number | null;
  readonly hasFix: boolean | null;
  /** Null if a revision matches no release of the cluster's current series. */
  readonly series: string | null;
  readonly lts: boolean;
  /** API extension names. Empty if unknown. */
  readonly names: readonly string[];
  /** Notes for the user about where the target's API extension count and schema versions come from. */
  readonly notes: readonly VersionCheckReason[];
}

export type VersionTargetResult =
  | { readonly kind: 'known'; readonly target: VersionTarget }
  | { readonly kind: 'unknown'; readonly reason: VersionCheckReason };

const REVISION = /^x?\d+$/;

export function resolveVersionTarget(context: DiagnosisContext, to: string): VersionTargetResult {
  const text = to.trim();
  return REVISION.test(text) ? resolveRevision(context, text) : resolveVersion(context, text);
}

/**
 * Finds a release whose schema of that database is at least `version`: one that a member still has on its disk, the
 * newest in the members' series, or else the first one that there is.
 */
export function findCompatibleRelease(
  { releases: table, reached }: DiagnosisContext,
  database: 'schema' | 'localSchema',
  version: number,
): string | null {
  const [kept] = reached.flatMap((node) =>
    node.facts.binaries
      .filter((binary) => (binary[database] ?? 0) >= version)
      .flatMap(({ revision }) => parseReleaseVersion(findRevisionVersion(node, revision ?? '') ?? '') ?? []),
  );
  const series = listInstalledSeries(table, reached);
  const compatible = table.releases.filter(
    (one) => (one[database] ?? 0) >= version && parseReleaseVersion(one.version) === one.version,
  );
  return kept ?? (compatible.findLast((one) => series.includes(one.series)) ?? compatible[0])?.version ?? null;
}

/**
 * Returns the first release of a series that has LXD's downgrade fix (canonical/lxd#15314), or null if the series has
 * none.
 */
export function findFirstFixedRelease(releases: ReleaseTable, series: string | null): string | null {
  return releases.releases.find((one) => one.series === series && one.hasFix)?.version ?? null;
}

function resolveVersion(context: DiagnosisContext, text: string): VersionTargetResult {
  const release = findRelease(context.releases, text);
  if (release === null) return resolveUnlistedVersion(context, parseReleaseVersion(text));
  const measured = context.reached.find(
    (node) =>
      node.installed?.source === 'binary' &&
      node.version !== null &&
      parseReleaseVersion(node.version) === release.version,
  )?.installed;
  const extensions = measured?.extensions ?? release.extensions;
  const names = measured?.names ?? context.releases.extensionNames(release.version);
  const { version, extensions: usual } = release;
  const notes: readonly VersionCheckReason[] =
    extensions === usual ? [] : [{ of: 'other-count', version, extensions, usual }];
  return {
    kind: 'known',
    target: { ...release, extensions, schema: measured?.schema ?? release.schema, names, notes },
  };
}

/**
 * Resolves a release that is missing from Lockstep's table of LXD releases, using the binary on a member that has it
 * installed or retained.
 */
function resolveUnlistedVersion(context: DiagnosisContext, version: string | null): VersionTargetResult {
  if (version === null) return { kind: 'unknown', reason: { of: 'no-version' } };
  const track = findTrack(context.releases, version);
  const [binary] = context.reached.flatMap((node) =>
    node.facts.binaries.flatMap(({ revision }) =>
      revision !== null && parseReleaseVersion(findRevisionVersion(node, revision) ?? '') === version
        ? findRetainedBinary(node, revision)
        : [],
    ),
  );
  if (track === null || binary === undefined) return { kind: 'unknown', reason: { of: 'unlisted' } };
  const { extensions, schema, localSchema, names } = binary;
  return { kind: 'known', target: { ...track, extensions, schema, localSchema, names: names ?? [], notes: [] } };
}

function findRevisionVersion(node: ReachableMember, revision: string): string | null {
  return node.revision === revision ? node.version : (node.facts.keptVersions?.[revision] ?? null);
}

function resolveRevision(context: DiagnosisContext, revision: string): VersionTargetResult {
  const holders = context.reached.flatMap((node) =>
    findRetainedBinary(node, revision).map((binary) => ({ view: node, binary })),
  );
  const first = holders[0];
  if (first === undefined) {
    return { kind: 'unknown', reason: { of: 'no-binary' } };
  }
  const distinctBuilds = new Set(holders.map(({ binary }) => `${binary.extensions}/${binary.schema}`));
  if (distinctBuilds.size > 1) {
    return { kind: 'unknown', reason: { of: 'several-binaries' } };
  }
  const architectures = new Set(context.reached.map((node) => node.architecture));
  if (architectures.size > 1) {
    return { kind: 'unknown', reason: { of: 'several-architectures' } };
  }
  const { extensions, schema, localSchema, names } = first.binary;
  const [label = ''] = holders.flatMap(({ view }) => findRevisionVersion(view, revision) ?? []);
  const matching = listMatchingReleases(context, extensions, schema, label);
  const track = matching[0] ?? findTrack(context.releases, label);
  const isListed = findRelease(context.releases, label) !== null;
  const withoutBinary = context.members.filter((node) => !holders.some((one) => one.view.member === node.member));
  return {
    kind: 'known',
    target: {
      extensions,
      schema,
      localSchema,
      hasFix: getCommonFixStatus(matching) ?? (isListed ? null : (track?.hasFix ?? null)),
      series: track?.series ?? null,
      lts: track?.lts ?? false,
      names: names ?? [],
      notes: withoutBinary.length === 0 ? [] : [{ of: 'not-downloaded' }],
    },
  };
}

interface CountedBinary extends BinaryFacts {
  readonly extensions: number;
}

function findRetainedBinary(node: ReachableMember, revision: string): readonly CountedBinary[] {
  return node.facts.binaries.flatMap((binary) =>
    binary.revision === revision && binary.extensions !== null ? [{ ...binary, extensions: binary.extensions }] : [],
  );
}

/**
 * Returns the releases with this API extension count and schema version, within the series of the version `label` or
 * else within the cluster's current series. Empty if `label` is a release that is missing from Lockstep's table of LXD
 * releases.
 */
function listMatchingReleases(
  context: DiagnosisContext,
  extensions: number,
  schema: number | null,
  label: string,
): readonly Release[] {
  const same = context.releases.releases.filter(
    (one) => one.extensions === extensions && (schema === null || one.schema === schema),
  );
  const labeled = findRelease(context.releases, label);
  if (labeled === null && findTrack(context.releases, label) !== null) return [];
  if (labeled !== null) return same.filter((one) => one.series === labeled.series);
  const currentSeries = listInstalledSeries(context.releases, context.reached);
  return same.filter((one) => currentSeries.includes(one.series));
}
