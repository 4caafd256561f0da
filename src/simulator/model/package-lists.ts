/** The host's own package lists of the security suite, by which Lockstep decides whether a count of updates is current. */
import { DAY_MS } from '../../domain/time/units.ts';

export const SECURITY_SUITE = 'stable-security';

const LISTS_PREFIX = `var/lib/apt/lists/mirror.invalid_dists_${SECURITY_SUITE}`;
export const SECURITY_INDEX = `${LISTS_PREFIX}_main_binary-amd64_Packages`;

/** Maps each path to its content. The lists are those of the current day, and the fake apt never reads them. */
export function buildListFiles(now: number): Readonly<Record<string, string>> {
  return {
    'etc/apt/sources.list': `deb http://mirror.invalid ${SECURITY_SUITE} main\n`,
    [SECURITY_INDEX]: '',
    [`${LISTS_PREFIX}_InRelease`]: `Date: ${new Date(now - (now % DAY_MS)).toUTCString()}\n`,
  };
}
