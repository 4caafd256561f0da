/** Describes the packages that the hosts have staged or left out. Hosts with the same text share a sentence. */
import { groupBy } from '../../domain/common/group-by.ts';
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import {
  type HostUpdates,
  LEFT_OUT_REASONS,
  type LeftOutPackage,
  type StagedPackage,
} from '../../domain/plan/operations/host-updates.ts';
import { listAll, listTruncated, plural } from '../../text/grammar.ts';

export interface HostGroup {
  readonly members: readonly MemberName[];
  readonly text: string;
}

export function groupHosts<Host extends { readonly member: MemberName }>(
  hosts: readonly Host[],
  format: (host: Host) => string,
): readonly HostGroup[] {
  const described = hosts
    .map((host) => ({ member: host.member, text: format(host) }))
    .toSorted((a, b) => a.member.localeCompare(b.member, 'en', { numeric: true }));
  return groupBy(described, ({ text }) => text).map((same) => ({
    members: memberNames(same),
    text: same[0]?.text ?? '',
  }));
}

const MAX_COUNT_GROUPS = 3;

/** As in `22 packages (20 security) on each of m1 and m2; 3 packages (3 security) on m3`. */
export function formatCounts(updates: readonly HostUpdates[]): string {
  const countSecurity = ({ packages }: HostUpdates): number => packages.filter(({ isSecurity }) => isSecurity).length;
  const groups = groupHosts(updates, (host) =>
    host.packages.length === 0
      ? 'nothing'
      : `${plural(host.packages.length, 'package')} (${countSecurity(host)} security)`,
  );
  if (groups.length <= MAX_COUNT_GROUPS)
    return groups
      .map(({ members, text }) => `${text} on ${members.length > 1 ? 'each of ' : ''}${listTruncated(members)}`)
      .join('; ');
  const counts = updates.map(({ packages }) => packages.length);
  const security = Math.max(...updates.map(countSecurity));
  return `${Math.min(...counts)} to ${Math.max(...counts)} packages (up to ${security} security) on each of ${updates.length} members`;
}

/** The packages that an operator asks about first, in that order. */
const NOTABLE: readonly (readonly [RegExp, string])[] = [
  [/^libc6$/, 'glibc'],
  [/^openssh-server$/, 'OpenSSH'],
  [/^(?:libssl\d|openssl$)/, 'OpenSSL'],
  [/^systemd$/, 'systemd'],
  [/^(?:zfs-dkms|zfsutils-linux)$/, 'ZFS'],
  [/^qemu-system/, 'QEMU'],
  [/^lxcfs$/, 'LXCFS'],
  [/^snapd$/, 'snapd'],
  [/^(?:grub|shim)-/, 'the boot loader'],
  [/microcode$/, 'microcode'],
  [/^sudo$/, 'sudo'],
];

export function listNotable(updates: readonly Pick<HostUpdates, 'packages'>[]): readonly string[] {
  const names = [...new Set(updates.flatMap(({ packages }) => packages.map(({ name }) => name)))];
  const kernels = names.flatMap((name) => /^linux-image-(?:unsigned-)?(\d.*)$/.exec(name)?.[1] ?? []);
  return [
    ...kernels.map((release) => `kernel ${release}`),
    ...NOTABLE.filter(([pattern]) => names.some((name) => pattern.test(name))).map(([, label]) => label),
  ];
}

/** Names all of the packages, the notable ones first and by their usual names. */
export function listNotablePackages(packages: readonly StagedPackage[]): readonly string[] {
  const others = packages.filter(({ name }) => !NOTABLE.some(([pattern]) => pattern.test(name)));
  return [...listNotable([{ packages }]), ...others.map(({ name }) => name)];
}

const WHY_LEFT_OUT: Readonly<Record<LeftOutPackage['reason'], string>> = {
  cluster: 'the daemon, Ceph and OVN need an upgrade of their own',
  dependent: 'needs a newer daemon, Ceph or OVN',
  held: 'held or kept back by apt, and "apt-mark unhold" releases a hold',
  'not-security': 'no security update',
};

/** Names the security updates first. Only a count stands for what `--security` has excluded. */
export function formatLeftOut(updates: readonly HostUpdates[], product: string): string | null {
  const installed = new Set(updates.flatMap(({ packages }) => packages.map(({ name }) => name)));
  const all = updates.flatMap(({ member, leftOut }) =>
    leftOut.map((each) => ({ ...each, label: installed.has(each.name) ? `${each.name} on ${member}` : each.name })),
  );
  const listNames = (matches: (each: LeftOutPackage) => boolean): readonly string[] => [
    ...new Set(all.filter(matches).map(({ label }) => label)),
  ];
  const excluded = listNames(({ reason }) => reason === 'not-security').length;
  const named = listTruncated([
    ...listNames(({ isSecurity }) => isSecurity).map((name) => `${name} (security)`),
    ...listNames(({ isSecurity, reason }) => !isSecurity && reason !== 'not-security'),
    ...(excluded === 0 ? [] : [plural(excluded, 'non-security update')]),
  ]);
  const hasDaemon = all.some(({ name }) => /^(?:incus|lxd)(?:-|$)/.test(name));
  return all.length === 0 ? null : `Left out: ${named}.${hasDaemon ? ` Use "upgrade" for ${product}.` : ''}`;
}

export function listLeftOutReasons(updates: readonly HostUpdates[]): readonly string[] {
  const all = updates.flatMap(({ member, leftOut }) => leftOut.map((each) => ({ ...each, member })));
  return LEFT_OUT_REASONS.filter((reason) => reason !== 'not-security').flatMap((reason) => {
    const own = all.filter((each) => each.reason === reason);
    const names = listTruncated([...new Set(own.map(({ name }) => name))]);
    const hosts = listTruncated([...new Set(memberNames(own))].toSorted());
    return own.length === 0 ? [] : [`${names} on ${hosts}: ${WHY_LEFT_OUT[reason]}.`];
  });
}

export function formatMissingSecuritySource(updates: readonly HostUpdates[]): string | null {
  const members = memberNames(updates.filter(({ hasSecuritySource }) => !hasSecuritySource));
  if (members.length === 0) return null;
  return `apt on ${listTruncated(members)} has no security suite among its sources, so security updates may be missing.`;
}

/** Details has room for this many versions. The attached file has all. */
const MAX_LISTED = 40;

export function listPackageParagraphs(updates: readonly HostUpdates[]): readonly string[] {
  const formatList = ({ packages }: HostUpdates): string => {
    const listed = packages.slice(0, MAX_LISTED).map(({ name, version }) => `${name} ${version}`);
    return listAll(packages.length > MAX_LISTED ? [...listed, `${packages.length - MAX_LISTED} more`] : listed);
  };
  const groups = groupHosts(
    updates.filter(({ packages }) => packages.length > 0),
    formatList,
  );
  const isComplete = groups.length <= MAX_COUNT_GROUPS;
  return [
    ...groups
      .slice(0, MAX_COUNT_GROUPS)
      .map(({ members, text }) => `To install on ${listTruncated(members)}: ${text}.`),
    ...(isComplete ? [] : ['The attached file has the packages of the other members.']),
  ];
}

/** Lists every package with its versions and its hash, and everything that was left out. */
export function formatPackageFile(updates: readonly HostUpdates[]): string {
  const formatHost = ({ packages, leftOut }: HostUpdates): string =>
    [...packages.map(formatPackageLine), ...leftOut.map(formatLeftOutLine)].join('\n') || 'nothing is pending';
  return groupHosts(updates, formatHost)
    .map(({ members, text }) => `${members.join(', ')}:\n${text}\n`)
    .join('\n');
}

function formatPackageLine({ name, from, version, sha256, isSecurity }: StagedPackage): string {
  return `install   ${name} ${from ?? '(new)'} -> ${version}${isSecurity ? ' [security]' : ''} sha256:${sha256}`;
}

function formatLeftOutLine({ name, isSecurity, reason }: LeftOutPackage): string {
  return `left out  ${name}${isSecurity ? ' [security]' : ''}: ${WHY_LEFT_OUT[reason]}`;
}
