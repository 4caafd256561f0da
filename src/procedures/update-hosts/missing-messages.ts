/** Says which security fixes the hosts lack and why, and which of their sources could not be read. */
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import type { UpdateObstacle } from '../../domain/observation/host-updates.ts';
import type { HostUpdates, LeftOutPackage } from '../../domain/plan/operations/host-updates.ts';
import { inflect, listTruncated } from '../../text/grammar.ts';
import { formatHosts, groupHosts } from './host-groups.ts';
import { sortByNotability } from './notable-messages.ts';

/** `unplanned`: nothing keeps it back, but it was not among the approved packages. */
type Reason = UpdateObstacle | LeftOutPackage['reason'] | 'unplanned';

const REASONS: Readonly<Record<Reason, string>> = {
  pin: 'kept back by a pin or APT::Default-Release, as "apt-cache policy" shows',
  hold: 'on hold until "apt-mark unhold"',
  dependency: 'would remove a package, or needs one that is kept back',
  'no-metapackage': 'the metapackage that pulls in new kernels is not installed',
  phase: 'a phased update that has not reached the host',
  source: 'its source could not be fetched',
  held: 'held or kept back by apt',
  cluster: 'needs an upgrade of its own',
  dependent: 'needs a newer daemon, Ceph or OVN',
  unplanned: 'not in the approved plan, so request update-hosts again',
  'not-security': 'no security update',
  'not-named': 'not named in --only',
  excepted: 'named in --except',
  'needs-excepted': 'needs a package that is named in --except',
};

export interface MissingPackage {
  readonly name: string;
  readonly isSecurity: boolean;
  readonly obstacle?: UpdateObstacle | null;
  readonly reason?: LeftOutPackage['reason'];
}

interface HostPackages {
  readonly member: MemberName;
  readonly missing: readonly MissingPackage[];
}

export function formatMissingReason({ obstacle, reason }: MissingPackage): string {
  return REASONS[obstacle ?? reason ?? 'unplanned'];
}

/** Beyond this many different lists for one reason, the hosts share a line. */
const MAX_VARIANTS = 3;

/** Has a line for each reason and each group of hosts with the same packages, as in `on m1: sudo (on hold)`. */
export function listMissing(hosts: readonly HostPackages[], formatList = listTruncated): readonly string[] {
  return Object.values(REASONS).flatMap((reason) => {
    const affected = hosts
      .map(({ member, missing }) => ({
        member,
        names: missing.filter((each) => formatMissingReason(each) === reason).map(({ name }) => name),
      }))
      .filter(({ names }) => names.length > 0);
    const groups = groupHosts(affected, ({ names }) => formatList(sortByNotability(names)));
    if (groups.length <= MAX_VARIANTS || formatList !== listTruncated)
      return groups.map(({ members, text }) => `on ${formatHosts(members, hosts, formatList)}: ${text} (${reason})`);
    const all = sortByNotability([...new Set(affected.flatMap(({ names }) => names))]);
    return `on ${formatHosts(memberNames(affected).toSorted(), hosts)}: some of ${formatList(all)} (${reason})`;
  });
}

export function listMissingFixes(hosts: readonly HostPackages[], formatList = listTruncated): readonly string[] {
  const fixes = hosts.map(({ member, missing }) => ({
    member,
    missing: missing.filter(({ isSecurity }) => isSecurity),
  }));
  return listMissing(fixes, formatList).map((line) => `Security updates left out ${line}.`);
}

/** Says why the hosts may lack updates that apt does not list. */
export function listSourceWarnings(
  hosts: readonly Pick<HostUpdates, 'member' | 'hasSecuritySource' | 'failedSources'>[],
): readonly string[] {
  const unsecured = memberNames(hosts.filter(({ hasSecuritySource }) => !hasSecuritySource));
  const failed = hosts.filter(({ failedSources = [] }) => failedSources.length > 0);
  const formatFailure = ({ failedSources = [] }: (typeof hosts)[number]): string =>
    `${listTruncated(failedSources)}, so the updates from ${inflect(failedSources.length, 'that source', 'those sources')} are unknown`;
  return [
    ...(unsecured.length === 0
      ? []
      : [
          `apt on ${listTruncated(unsecured)} does not have its distribution's security suite among its sources, so security updates may be missing.`,
        ]),
    ...groupHosts(failed, formatFailure).map(
      ({ members, text }) => `apt on ${listTruncated(members)} could not fetch ${text}.`,
    ),
  ];
}
