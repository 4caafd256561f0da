import type { MemberFacts } from '../observation/observation.ts';
import { findNewestLine } from './log.ts';
import { findRelease, type Release, type ReleaseTable, findTrack } from '../observation/release.ts';
import type { InstalledCount } from './types.ts';
import { runsInstalledBinary } from './binary.ts';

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
