/**
 * Determines the API extension counts of a member's installed binary and of its running daemon, and whether the binary
 * has LXD's downgrade fix (canonical/lxd#15314). The two counts can differ: a refresh replaces the binary immediately,
 * but the daemon only when it restarts. A version string does not determine the count, so Lockstep's table of LXD
 * releases is the last resort, and every count records its source.
 */
import type { BinaryFacts, MemberFacts, MemberObservation } from '../../observation/observation.ts';
import { findRelease, type ReleaseTable, type Release, findTrack } from '../../observation/release.ts';
import { findNewestLine } from './log-analysis.ts';
import type { CountSource, InstalledCount, RunningCount } from '../types.ts';
import { getPackaging } from '../../observation/packaging.ts';

interface CountCandidate {
  readonly source: CountSource;
  readonly extensions: number;
  readonly schema: number | null;
  readonly names: readonly string[] | null;
}

/**
 * Returns the API extension count of the installed binary from the most reliable source, or null if no source has it.
 */
export function getInstalledCount(
  own: MemberObservation,
  all: readonly MemberObservation[],
  releases: ReleaseTable,
): InstalledCount | null {
  const facts = own.facts;
  if (facts === null) return null;
  const candidates = [
    countFromBinary(facts),
    countFromApi(facts, releases),
    countFromPeers(own, all, releases),
    countFromReleaseTable(facts, releases),
  ].filter((candidate) => candidate !== null);
  const best = candidates[0];
  if (best === undefined) return null;
  const agreeing = candidates.filter((candidate) => candidate.extensions === best.extensions);
  return {
    extensions: best.extensions,
    schema: agreeing.find((candidate) => candidate.schema !== null)?.schema ?? null,
    names: agreeing.find((candidate) => candidate.names !== null)?.names ?? null,
    source: best.source,
    disagreeing: candidates
      .filter((candidate) => candidate.extensions !== best.extensions)
      .map(({ source, extensions }) => ({ source, extensions })),
  };
}

/** Returns the binary of the current snap revision, which is the one that the next start will run. */
export function findInstalledBinary(facts: MemberFacts): BinaryFacts | null {
  const revision = facts.snap?.revision ?? null;
  if (revision === null) return facts.binaries[0] ?? null;
  return facts.binaries.find((binary) => binary.revision === revision) ?? null;
}

/** Lists the binaries of the revisions that snapd has on disk. One that is only staged for an upgrade is not among them. */
export function listRetainedBinaries({ binaries, staged, keptVersions = {} }: MemberFacts): readonly BinaryFacts[] {
  return binaries.filter(
    ({ revision }) => revision !== null && (revision !== staged?.revision || revision in keptVersions),
  );
}

/**
 * Returns the API extension count of the running daemon: from its API if it is ready, otherwise as measured in its
 * executable.
 */
export function getRunningCount(facts: MemberFacts): RunningCount | null {
  const schema = findRunningBinary(facts)?.schema ?? null;
  if (facts.ready === 'ready' && facts.api !== null && facts.api.extensions.length > 0) {
    return { extensions: facts.api.extensions.length, schema, source: 'api' };
  }
  const measured = facts.process?.extensions ?? null;
  return measured === null ? null : { extensions: measured, schema, source: 'process' };
}

/** Returns whether the running daemon executes the installed binary, or null if unknown. */
export function runsInstalledBinary(facts: MemberFacts): boolean | null {
  const exe = facts.process?.exe ?? null;
  if (exe === null) return null;
  if (exe === findInstalledBinary(facts)?.path) return true;
  const revision = parseRevisionFromPath(exe);
  if (revision === null || facts.snap === null) return null;
  return revision === facts.snap.revision;
}

/** Whether apt has replaced the binary under the running daemon. The probe then lists the old one without a revision. */
export function isBinaryReplaced(facts: MemberFacts): boolean {
  if (facts.package === undefined || runsInstalledBinary(facts) !== true) return false;
  return facts.binaries.some(({ revision }) => revision === null);
}

/** Whether the binary was replaced with another release. The daemon calls it to start an instance, which can then fail. */
export function isReplacedByOtherRelease(facts: MemberFacts): boolean {
  if (!isBinaryReplaced(facts)) return false;
  const running = getRunningCount(facts)?.extensions ?? null;
  return running === null || running !== findInstalledBinary(facts)?.extensions;
}

function countFromBinary(facts: MemberFacts): CountCandidate | null {
  const binary = findInstalledBinary(facts);
  if (binary === null || binary.extensions === null) return null;
  return { source: 'binary', extensions: binary.extensions, schema: binary.schema, names: binary.names };
}

/** The daemon's API describes the installed binary only while the daemon is running that binary. */
function countFromApi(facts: MemberFacts, releases: ReleaseTable): CountCandidate | null {
  if (facts.api === null || facts.api.extensions.length === 0 || runsInstalledBinary(facts) !== true) return null;
  // apt replaces the binary under the same path, and restarts the daemon only when it configures the package.
  if (facts.package?.isConfigured === false || isBinaryReplaced(facts)) return null;
  const extensions = facts.api.extensions.length;
  const release = facts.snap === null ? null : findRelease(releases, facts.snap.version);
  const schema = release !== null && release.extensions === extensions ? release.schema : null;
  return { source: 'api', extensions, schema, names: facts.api.extensions };
}

/**
 * Takes the API extension count from another member with the same revision. The architecture must match too, because
 * snap revisions are per architecture.
 */
function countFromPeers(
  own: MemberObservation,
  all: readonly MemberObservation[],
  releases: ReleaseTable,
): CountCandidate | null {
  const ownFacts = own.facts;
  if (ownFacts === null || ownFacts.snap === null || ownFacts.architecture === null) return null;
  const revision = ownFacts.snap.revision;
  for (const peer of all) {
    const facts = peer.facts;
    if (peer.member === own.member || facts === null) continue;
    if (facts.snap?.revision !== revision || facts.architecture !== ownFacts.architecture) continue;
    const candidate = countFromBinary(facts) ?? countFromApi(facts, releases);
    if (candidate !== null) return { ...candidate, source: 'peer' };
  }
  return null;
}

function countFromReleaseTable(facts: MemberFacts, releases: ReleaseTable): CountCandidate | null {
  const release = facts.snap === null ? null : findRelease(releases, facts.snap.version);
  if (release === null) return null;
  const names = releases.extensionNames(release.version);
  return {
    source: 'table',
    extensions: release.extensions,
    schema: release.schema,
    names: names.length > 0 ? names : null,
  };
}

function findRunningBinary(facts: MemberFacts): BinaryFacts | null {
  const exe = facts.process?.exe ?? null;
  if (exe === null) return null;
  if (isBinaryReplaced(facts)) return facts.binaries.find((binary) => binary.revision === null) ?? null;
  const revision = parseRevisionFromPath(exe);
  return (
    facts.binaries.find((binary) => binary.path === exe) ??
    facts.binaries.find((binary) => revision !== null && binary.revision === revision) ??
    null
  );
}

/**
 * Extracts the snap revision from a path: `/snap/lxd/502/sbin/lxd` → `502`. Returns null for `current` and for paths
 * outside the snap.
 */
function parseRevisionFromPath(path: string): string | null {
  const match = /\/snap\/lxd\/(x?\d+)\//.exec(path);
  return match?.[1] ?? null;
}

/**
 * Returns whether the binary has the downgrade fix (canonical/lxd#15314), which makes it wait on version skew instead
 * of failing. Null if unknown. The member's log takes precedence, because only releases with the fix log the line about
 * waiting for members to align their versions.
 */
export function hasDowngradeFix(
  facts: MemberFacts,
  installed: InstalledCount | null,
  releases: ReleaseTable,
): boolean | null {
  if (findNewestLine(facts, ['misaligned_wait_new']) !== null && runsInstalledBinary(facts) !== false) return true;
  if (facts.package !== undefined)
    return getPackaging(facts).forkedFrom === null && (findRelease(releases, facts.package.version)?.hasFix ?? null);
  const labeled = facts.snap === null ? null : findRelease(releases, facts.snap.version);
  if (labeled === null) return facts.snap === null ? null : (findTrack(releases, facts.snap.version)?.hasFix ?? null);
  if (installed === null || installed.extensions === labeled.extensions) return labeled.hasFix;
  return getCommonFixStatus(
    releases.releases.filter((one) => one.series === labeled.series && matchesInstalled(one, installed)),
  );
}

/** Returns the `hasFix` value that all candidate releases share, or null if they disagree or there are none. */
export function getCommonFixStatus(candidates: readonly Release[]): boolean | null {
  const first = candidates[0];
  if (first === undefined) return null;
  return candidates.every((one) => one.hasFix === first.hasFix) ? first.hasFix : null;
}

function matchesInstalled(release: Release, installed: InstalledCount): boolean {
  if (release.extensions !== installed.extensions) return false;
  return installed.schema === null || release.schema === installed.schema;
}
