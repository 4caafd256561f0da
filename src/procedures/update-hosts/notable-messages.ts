/** Picks the packages that a card names if it has no room for all. */
import type { HostUpdates, StagedPackage } from '../../domain/plan/operations/host-updates.ts';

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

export function sortByNotability(names: readonly string[]): readonly string[] {
  const ranks = [/^linux-image-/, ...NOTABLE.map(([pattern]) => pattern), /^/];
  const rank = (name: string): number => ranks.findIndex((pattern) => pattern.test(name));
  return names.toSorted().toSorted((a, b) => rank(a) - rank(b));
}
