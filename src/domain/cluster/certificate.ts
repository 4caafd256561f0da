/** What the cluster certificate's dates mean, which depends on the release and on ACME. */
import { getDaemonRules } from '../observation/daemon-rules.ts';
import type { MemberFacts } from '../observation/observation.ts';
import { getPackaging, type Packaging } from '../observation/packaging.ts';

interface Installation {
  readonly facts: MemberFacts;
  /** The installed version. */
  readonly version: string | null;
}

/** Whether this version accepts another member's cluster certificate after it has expired. */
export function ignoresExpiry(pkg: Packaging, version: string | null): boolean {
  return getDaemonRules(pkg, null, version).has('ignoresClusterCertificateDates');
}

/**
 * Whether the members keep connecting to each other with an expired cluster certificate, now and after a restart. One
 * member with an older or unknown version is enough to deny it.
 */
export function toleratesExpiry(members: readonly Installation[]): boolean {
  const isTolerant = ({ facts, version }: Installation): boolean =>
    [facts.api?.version ?? version, version].every((one) => ignoresExpiry(getPackaging(facts), one));
  return members.length > 0 && members.every(isTolerant);
}

/** Returns null if `acme.domain` is not set, or if no member's API has answered. */
export function findAcmeDomain(members: readonly Pick<Installation, 'facts'>[]): string | null {
  return members.flatMap(({ facts }) => facts.api?.acmeDomain ?? [])[0] ?? null;
}
