/** Updates that do harm only after a reboot, on the simulator's model. */
import {
  beginInstallation,
  finishInstallation,
  getPackages,
  offerPackages,
} from '../../src/simulator/model/packages.ts';
import { REBOOT_REQUIRED_FILE } from '../../src/simulator/model/reboot.ts';
import type { Harm, PackageOffer, SimulatedMember } from '../../src/simulator/model/types.ts';
import type { World } from '../../src/simulator/model/world.ts';
import { UPDATES } from '../../src/simulator/update-scenarios.ts';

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
