/** The packages of a simulated host: what its mirror offers, what apt would select, and what an installation changes. */
import { createHash } from 'node:crypto';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { BOOT_FILE_BYTES, findFreeBootBytes } from './old-kernels.ts';
import { writePackageFiles } from './package-files.ts';
import type { AptFault, HostPackages, PackageOffer, SimulatedMember } from './types.ts';
import { recordImpact, schedule, type World } from './world.ts';

const KERNEL_PACKAGE = /^linux-image-(\d.*)$/;
const FIRST_KERNEL = '6.8.0-79-generic';
const VERSION_ORDER = new Intl.Collator('en', { numeric: true });

/** What a kernel's script prints before it fails. */
const SCRIPT_ERRORS: Readonly<Partial<Record<AptFault, string>>> = {
  'boot-full': 'zstd: error 70 : Write error : cannot write block : No space left on device',
  dkms: 'Error! Bad return status for module build\nConsult /var/lib/dkms/zfs/2.2.2/build/make.log for more information.',
};

/** Creates the packages on first use, because a saved simulation may have none. */
export function getPackages(member: SimulatedMember): HostPackages {
  member.packages ??= {
    system: getPackaging(member).hasSnapd ? 'ubuntu' : 'debian',
    installed: {
      'ceph-common': { version: '19.2.1-1' },
      curl: { version: '8.5.0-2' },
      libssl3t64: { version: '3.0.13-1', source: 'openssl', service: 'systemd-networkd' },
      'linux-image-generic': { version: '6.8.0-79', source: 'linux-meta' },
      'openssh-server': { version: '9.6p1-3', source: 'openssh', service: 'ssh' },
      'qemu-block-extra': { version: '8.2.2-1' },
      sudo: { version: '1.9.15-3' },
      tzdata: { version: '2026a-1' },
      [`linux-image-${FIRST_KERNEL}`]: { version: '6.8.0-79' },
    },
    offers: [],
    kernels: [{ version: FIRST_KERNEL, installedAt: 0, hasInitrd: true, hasZfs: true }],
    runningKernel: FIRST_KERNEL,
    outdatedServices: [],
    isInstalling: false,
    error: null,
  };
  return member.packages;
}

/** Each offer replaces the mirror's earlier version of that package. */
export function offerPackages(member: SimulatedMember, offers: readonly PackageOffer[]): void {
  const packages = getPackages(member);
  packages.offers = [...packages.offers.filter(({ name }) => !offers.some((offer) => offer.name === name)), ...offers];
}

export function compareVersions(a: string, b: string): number {
  return VERSION_ORDER.compare(a, b);
}

export function formatPackageFile({ name, version }: PackageOffer): string {
  return `${name} ${version}\n`;
}

export function hashPackageFile(offer: PackageOffer): string {
  return createHash('sha256').update(formatPackageFile(offer)).digest('hex');
}

export function getPackageFileName({ name, version }: PackageOffer): string {
  return `${name}_${version}_amd64.deb`;
}

/** A pattern may end in `*`. */
export function isBuiltFrom({ name, source = name }: PackageOffer, patterns: readonly string[]): boolean {
  return patterns.some((pattern) =>
    pattern.endsWith('*') ? source.startsWith(pattern.slice(0, -1)) : source === pattern,
  );
}

export function getSource({ installed, offers }: HostPackages, name: string): string {
  return offers.find((offer) => offer.name === name)?.source ?? installed[name]?.source ?? name;
}

export function isNewer({ installed }: HostPackages, { name, version }: PackageOffer): boolean {
  const current = installed[name];
  return current === undefined || compareVersions(version, current.version) > 0;
}

/** Lists the offers for installed packages that are older, whether or not apt would take them. */
export function listUpgradable(packages: HostPackages, offers = packages.offers): readonly PackageOffer[] {
  return offers.filter((offer) => offer.name in packages.installed && isNewer(packages, offer));
}

export interface AptChoice {
  /** What the package lists have. */
  readonly offers: readonly PackageOffer[];
  /** Stands for apt's pins. */
  readonly isAllowed?: (offer: PackageOffer) => boolean;
  /** By default, all that can be upgraded. */
  readonly names?: readonly string[];
}

/** Like `apt-get upgrade --with-new-pkgs`, it keeps a package back if that or one that it needs is held or pinned. */
export function selectPackages(
  packages: HostPackages,
  { offers, isAllowed, names }: AptChoice,
): readonly PackageOffer[] {
  const newer = new Map(offers.filter((offer) => isNewer(packages, offer)).map((offer) => [offer.name, offer]));
  const requested = new Set(names ?? newer.keys());
  const withNeeded = (offer: PackageOffer): readonly PackageOffer[] => {
    const needed = newer.get(offer.needs ?? '');
    return needed === undefined ? [offer] : [offer, ...withNeeded(needed)];
  };
  const canInstall = (offer: PackageOffer): boolean =>
    packages.installed[offer.name]?.isHeld !== true && (isAllowed?.(offer) ?? true);
  const groups = listUpgradable(packages, offers)
    .filter(({ name }) => requested.has(name))
    .map(withNeeded);
  return [...new Set(groups.filter((group) => group.every(canInstall)).flat())];
}

export function listUnfinished({ installed }: HostPackages): readonly string[] {
  return Object.keys(installed).filter((name) => installed[name]?.isUnfinished === true);
}

/** Returns apt's error if another program holds dpkg's lock. */
export function testDpkgLock(member: SimulatedMember): string | null {
  if (member.faults.nextApt !== 'locked') return null;
  delete member.faults.nextApt;
  return 'E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 4711 (unattended-upgr)';
}

/** Unpacks the packages at once, and configures them and all unfinished ones a moment later. */
export function beginInstallation(world: World, member: SimulatedMember, offers: readonly PackageOffer[]): void {
  const packages = getPackages(member);
  for (const offer of offers) unpack(world, member, offer);
  Object.assign(packages, { isInstalling: true, error: null });
  recordImpact(world, member, `apt-started ${offers.map(({ name }) => name).join(' ') || '-'}`);
  writePackageFiles(world, member, packages);
  schedule(world, world.timing.installMs, { kind: 'apt', member: member.name });
}

function unpack(world: World, member: SimulatedMember, offer: PackageOffer): void {
  const { name, version, changedFile, harm } = offer;
  const packages = getPackages(member);
  const service = packages.installed[name]?.service;
  packages.installed[name] = { ...packages.installed[name], version, harm, isUnfinished: true };
  if (service !== undefined) packages.outdatedServices = [...new Set([...packages.outdatedServices, service])];
  if (changedFile !== undefined) world.disk(member).write(`${changedFile}.dpkg-dist`, '');
  const kernel = KERNEL_PACKAGE.exec(name)?.[1];
  if (kernel === undefined) return;
  packages.kernels.push({ version: kernel, installedAt: world.state.now, hasInitrd: false, hasZfs: false });
}

/** Does nothing if the installation was interrupted. */
export function finishInstallation(world: World, member: SimulatedMember): void {
  const packages = getPackages(member);
  if (packages.isInstalling) Object.assign(packages, { isInstalling: false, error: configurePackages(world, member) });
}

/** Configures the unfinished packages, and returns dpkg's output if one of them fails. */
export function configurePackages(world: World, member: SimulatedMember): string | null {
  const packages = getPackages(member);
  let failure: string | null = null;
  for (const name of listUnfinished(packages)) {
    const error = buildKernel(member, name);
    if (error === null) delete packages.installed[name]?.isUnfinished;
    failure ??= error;
  }
  writePackageFiles(world, member, packages);
  return failure;
}

/** Returns dpkg's output if the package is a kernel whose script fails. */
function buildKernel(member: SimulatedMember, name: string): string | null {
  const kernel = getPackages(member).kernels.find(({ version }) => version === KERNEL_PACKAGE.exec(name)?.[1]);
  if (kernel === undefined) return null;
  const isFull = !kernel.hasInitrd && (findFreeBootBytes(getPackages(member)) ?? Infinity) < BOOT_FILE_BYTES;
  const fault = isFull ? 'boot-full' : member.faults.nextApt;
  delete member.faults.nextApt;
  const error = fault === undefined ? undefined : SCRIPT_ERRORS[fault];
  if (error === undefined) {
    Object.assign(kernel, { hasInitrd: fault !== 'no-initrd', hasZfs: fault !== 'no-zfs' });
    return null;
  }
  return [
    `Setting up ${name} ...`,
    error,
    `dpkg: error processing package ${name} (--configure):`,
    ` installed ${name} package post-installation script subprocess returned error exit status 1`,
    'E: Sub-process /usr/bin/dpkg returned an error code (1)',
  ].join('\n');
}

export function purgeKernels(world: World, member: SimulatedMember, names: readonly string[]): void {
  const packages = getPackages(member);
  const purged = packages.kernels.filter(({ version }) => names.includes(`linux-image-${version}`));
  packages.kernels = packages.kernels.filter((kernel) => !purged.includes(kernel));
  for (const name of names) delete packages.installed[name];
  for (const { version } of purged)
    for (const file of ['vmlinuz', 'initrd.img']) world.disk(member).remove(`boot/${file}-${version}`);
  recordImpact(world, member, `apt-purged ${names.join(' ')}`);
  writePackageFiles(world, member, packages);
}

export function restartService(world: World, member: SimulatedMember, service: string): void {
  const packages = getPackages(member);
  packages.outdatedServices = packages.outdatedServices.filter((other) => other !== service);
  recordImpact(world, member, `service-restarted ${service}`);
  writePackageFiles(world, member, packages);
}

/** A host that goes off leaves the packages of a running installation unfinished. */
export function interruptInstallation(member: SimulatedMember): void {
  const packages = getPackages(member);
  if (packages.isInstalling) Object.assign(packages, { isInstalling: false, error: 'interrupted' });
}

/** A boot loads the default kernel, and the current files of every service. */
export function loadInstalledFiles(member: SimulatedMember): void {
  const packages = getPackages(member);
  packages.runningKernel = packages.defaultKernel ?? packages.kernels.at(-1)?.version ?? packages.runningKernel;
  packages.harm = Object.entries(packages.installed)
    .filter(([name]) => !KERNEL_PACKAGE.test(name) || name === `linux-image-${packages.runningKernel}`)
    .find(([, { harm }]) => harm !== undefined)?.[1].harm;
  packages.outdatedServices = [];
}
