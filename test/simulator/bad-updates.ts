/** Updates that do harm only after a reboot, on the simulator's model. */
import {
  beginInstallation,
  finishInstallation,
  getPackages,
  offerPackages,
} from '../../src/simulator/model/packages.ts';
import { writePackageFiles } from '../../src/simulator/model/package-files.ts';
import { REBOOT_REQUIRED_FILE } from '../../src/simulator/model/reboot.ts';
import type { Harm, PackageOffer, SimulatedMember } from '../../src/simulator/model/types.ts';
import type { World } from '../../src/simulator/model/world.ts';
import { UPDATES } from '../../src/simulator/update-scenarios.ts';

export const HARMS: readonly Harm[] = ['containers', 'pool', 'network', 'address', 'connectivity', 'ports'];

export interface BadUpdate {
  readonly carrier: 'kernel' | 'library';
  readonly harm: Harm;
  /** The host has installed it, as unattended-upgrades does, and has not rebooted since. */
  readonly isInstalled?: boolean;
}

/** The last package does the harm. Of a kernel, that is the image. */
export function listBadPackages({ carrier, harm }: BadUpdate): readonly PackageOffer[] {
  return UPDATES[carrier].with(-1, { ...UPDATES[carrier].at(-1), harm });
}

export function addBadUpdate(world: World, member: SimulatedMember, update: BadUpdate): void {
  offerPackages(member, listBadPackages(update));
  if (update.isInstalled !== true) return;
  beginInstallation(world, member, listBadPackages(update));
  finishInstallation(world, member);
  world.disk(member).write(REBOOT_REQUIRED_FILE, '');
}

/** Makes the first kernel the boot loader's default. It takes effect with the next boot. */
export function selectOldKernel(member: SimulatedMember): void {
  const packages = getPackages(member);
  packages.defaultKernel = packages.kernels[0].version;
}

export function runsBadUpdate(member: SimulatedMember): boolean {
  return getPackages(member).harm !== undefined;
}

/** As `apt-get remove` does, this also removes the metapackage. */
export function removeKernel(world: World, member: SimulatedMember, version: string): void {
  const packages = getPackages(member);
  const index = packages.kernels.findIndex((kernel) => kernel.version === version);
  if (index === -1) return;
  packages.kernels.splice(index, 1);
  for (const name of [`linux-image-${version}`, 'linux-image-generic']) delete packages.installed[name];
  for (const file of ['vmlinuz', 'initrd.img']) world.disk(member).remove(`boot/${file}-${version}`);
  writePackageFiles(world, member, packages);
}

/** Makes the host's next boot one without the bad update. The boot menu is of no use against a library. */
export function goBack(world: World, member: SimulatedMember, how: 'removal' | 'boot menu'): void {
  const packages = getPackages(member);
  const [{ name }] = UPDATES.library;
  if (packages.installed[name].harm !== undefined) {
    packages.installed[name] = getPackages({ ...member, packages: undefined }).installed[name];
    writePackageFiles(world, member, packages);
  } else if (how === 'boot menu') selectOldKernel(member);
  else removeKernel(world, member, packages.runningKernel);
}
