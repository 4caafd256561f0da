/** Whether a member's LXD has the fix for downgrades. */
import type { MemberFacts } from '../observation/observation.ts';
import { newestLine } from './log.ts';
import { findRelease, type Release, type ReleaseTable, trackOf } from '../observation/release.ts';
import type { InstalledCount } from './types.ts';
import { runsInstalled } from './binary.ts';

/**
 * Whether that binary waits instead of failing (canonical/lxd#15314); null when it can't be told. Its own log is believed first: the
 * line about members that align their versions is only in releases with the fix.
 */
export function hasFix(facts: MemberFacts, installed: InstalledCount | null, releases: ReleaseTable): boolean | null {
  if (newestLine(facts, ['misaligned_wait_new']) !== null && runsInstalled(facts) !== false) return true;
  const labelled = facts.snap === null ? null : findRelease(releases, facts.snap.version);
  if (labelled === null) return facts.snap === null ? null : (trackOf(releases, facts.snap.version)?.hasFix ?? null);
  if (installed === null || installed.extensions === labelled.extensions) return labelled.hasFix;
  return agreedFix(releases.releases.filter((one) => one.series === labelled.series && matches(one, installed)));
}

/** What releases of one count say of the fix, when they agree. */
export function agreedFix(candidates: readonly Release[]): boolean | null {
  const first = candidates[0];
  if (first === undefined) return null;
  return candidates.every((one) => one.hasFix === first.hasFix) ? first.hasFix : null;
}

function matches(release: Release, installed: InstalledCount): boolean {
  if (release.extensions !== installed.extensions) return false;
  return installed.schema === null || release.schema === installed.schema;
}
