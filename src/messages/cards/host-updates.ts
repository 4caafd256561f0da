/** What the status card and the overview say about the hosts' pending updates. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { HostUpdates, UnknownUpdates, UpdateCount } from '../../domain/diagnosis/host-updates.ts';
import type { PendingPackage, UpdateScope } from '../../domain/observation/host-updates.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { listMissingFixes } from '../../procedures/update-hosts/missing-messages.ts';
import { sortByNotability } from '../../procedures/update-hosts/notable-messages.ts';
import { joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import { UPDATE_PROGRAM_COMMAND } from '../../text/member-program.ts';
import { formatElapsed } from '../../text/time.ts';
import { formatUnusedKernels } from '../../text/kernels.ts';

export interface UpdatesLine {
  readonly text: string;
  /** The Lockstep command that follows the text. */
  readonly offer?: { readonly purpose: string; readonly command: string };
}

interface HostCount extends UpdateCount {
  readonly member: string;
}

/** With more different counts, the card gives their range. The JSON has each. */
const MAX_COUNTS = 4;

function listCounts(hosts: readonly HostUpdates[], scope: UpdateScope): readonly HostCount[] {
  return hosts.flatMap(({ member, pending }) =>
    pending.kind === 'known' && pending.counts[scope].total > 0 ? [{ member, ...pending.counts[scope] }] : [],
  );
}

function formatRange(values: readonly number[]): string {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return least === most ? String(most) : `${least} to ${most}`;
}

const formatMembers = (hosts: readonly { readonly member: string }[]): string =>
  listTruncated(hosts.map(({ member }) => member));

function formatGroup(counts: readonly HostCount[]): string {
  const security = formatRange(counts.map((count) => count.security));
  const total = formatRange(counts.map((count) => count.total));
  return `${total} (${security === '0' ? 'no' : security} security) on ${formatMembers(counts)}`;
}

/** Such as `22 (5 security) on m1 and m2; 3 (no security) on m3`. */
function formatCounts(counts: readonly HostCount[]): string {
  const groups = groupBy(counts, ({ total, security }) => `${total} ${security}`);
  return groups.length > MAX_COUNTS ? formatGroup(counts) : groups.map(formatGroup).join('; ');
}

function formatUnknown(unknown: UnknownUpdates, now: number): string {
  switch (unknown.reason) {
    case 'unreachable':
      return 'the probe got no answer.';
    case 'program-outdated':
      return `lockstep-member is outdated. Run "${UPDATE_PROGRAM_COMMAND}".`;
    case 'no-apt':
      return 'Lockstep reads them only from apt.';
    case 'not-read':
      return 'they have not been read yet. Check again in a minute.';
    case 'read-failed':
      return `the reading failed with ${quoteOutput(unknown.error)}. Run "apt-get -s upgrade" there.`;
    case 'no-lists':
      return 'apt has no package lists of the distribution\'s security suite. Run "apt-get update" there, and check its sources.';
    case 'stale-lists':
      return `the package lists are ${formatElapsed(now - unknown.listsDate)} old. Run "apt-get update" there.`;
    case 'unfinished':
      return `dpkg has not finished installing ${listTruncated(unknown.packages)}. Run "dpkg --configure -a" there.`;
    default:
      return assertNever(unknown);
  }
}

/** The card already says which members do not answer. */
function listUnknown(hosts: readonly HostUpdates[]): readonly { member: string; unknown: UnknownUpdates }[] {
  return hosts.flatMap(({ member, pending }) =>
    pending.kind === 'unknown' && pending.reason !== 'unreachable' ? [{ member, unknown: pending }] : [],
  );
}

function listFixes(
  hosts: readonly HostUpdates[],
): readonly { member: MemberName; missing: readonly PendingPackage[] }[] {
  return hosts.map(({ member, pending }) => ({
    member,
    missing: pending.kind === 'known' ? pending.securityUpdates : [],
  }));
}

function listPendingLines(cluster: string, hosts: readonly HostUpdates[]): readonly UpdatesLine[] {
  const counts = listCounts(hosts, 'host');
  if (counts.length === 0) return [];
  const fixes = listFixes(hosts).flatMap(({ missing }) => missing.filter(({ obstacle }) => obstacle === null));
  const names = sortByNotability([...new Set(fixes.map(({ name }) => name))]);
  const text = joinSentences(
    `Pending updates: ${formatCounts(counts)}.`,
    names.length === 0 ? null : `Security: ${listTruncated(names)}.`,
  );
  return counts.some(({ security }) => security > 0)
    ? [{ text, offer: { purpose: 'To install the security updates', command: `update-hosts ${cluster} --security` } }]
    : [{ text, offer: { purpose: 'To install them', command: `update-hosts ${cluster}` } }];
}

function listLeftOutLines(hosts: readonly HostUpdates[], product: string): readonly UpdatesLine[] {
  const [ofCluster, held] = [listCounts(hosts, 'cluster'), listCounts(hosts, 'held')];
  const text = joinSentences(
    ofCluster.length === 0
      ? null
      : `Updates of ${product}, Ceph or OVN, which update-hosts leaves out: ${formatCounts(ofCluster)}.`,
    held.length === 0 ? null : `Updates that apt holds back: ${formatCounts(held)}.`,
  );
  const leftOut = listFixes(hosts).map(({ member, missing }) => ({
    member,
    missing: missing.filter(({ obstacle }) => obstacle !== null),
  }));
  return text === '' ? [] : [{ text: joinSentences(text, ...listMissingFixes(leftOut)) }];
}

export function listKernelLines(hosts: readonly HostUpdates[]): readonly UpdatesLine[] {
  const behind = hosts.flatMap(({ member, unusedKernel }) =>
    unusedKernel === null ? [] : { member, ...unusedKernel },
  );
  return behind.length === 0 ? [] : [{ text: formatUnusedKernels(behind) }];
}

/** A fix that was published since is not in the hosts' own lists. */
function formatListsAge(hosts: readonly HostUpdates[], now: number): string {
  const ageMs = now - Math.min(...hosts.flatMap(({ pending }) => (pending.kind === 'known' ? pending.listsDate : [])));
  return ageMs >= 2 * DAY_MS ? `, by package lists that are ${formatElapsed(ageMs)} old` : '';
}

export function listUpdatesLines(
  cluster: string,
  hosts: readonly HostUpdates[],
  product: string,
  now: number,
): readonly UpdatesLine[] {
  const counted = [...listKernelLines(hosts), ...listPendingLines(cluster, hosts), ...listLeftOutLines(hosts, product)];
  const known = hosts.filter(({ pending }) => pending.kind === 'known');
  const none = `No pending updates${known.length === hosts.length ? '' : ` on ${formatMembers(known)}`}${formatListsAge(known, now)}.`;
  const unknownLines = groupBy(listUnknown(hosts), ({ unknown }) =>
    unknown.reason === 'unfinished' ? unknown.packages.join() : unknown.reason,
  ).flatMap((group) => {
    const reason = group[0] && formatUnknown(group[0].unknown, now);
    return reason === undefined ? [] : [{ text: `Pending updates are unknown on ${formatMembers(group)}: ${reason}` }];
  });
  return [...(counted.length === 0 && known.length > 0 ? [{ text: none }] : counted), ...unknownLines];
}

/** The remarks of a cluster's row in the overview. */
export function listUpdatesRemarks(hosts: readonly HostUpdates[]): {
  readonly pending: readonly string[];
  readonly unknown: readonly string[];
} {
  const [counts, unknown] = [listCounts(hosts, 'host'), listUnknown(hosts)];
  const leftOut = listFixes(hosts).filter(({ missing }) => missing.some(({ obstacle }) => obstacle !== null));
  return {
    pending: [
      ...(counts.length === 0 ? [] : [`pending updates: ${formatCounts(counts)}`]),
      ...(leftOut.length === 0 ? [] : [`security updates left out on ${formatMembers(leftOut)}`]),
    ],
    unknown: unknown.length === 0 ? [] : [`pending updates unknown on ${formatMembers(unknown)}`],
  };
}
