/** The space that a simulated host's kernels take in /boot, and those that apt would autoremove. */
import type { HostPackages } from './types.ts';

/** The size of a kernel's image, and of its initrd. */
export const BOOT_FILE_BYTES = 50_000_000;
export const KERNEL_BYTES = 2 * BOOT_FILE_BYTES;

/** Returns null if /boot is not a file system of its own. */
export function findFreeBootBytes({ bootBytes, kernels }: HostPackages): number | null {
  const files = kernels.length + kernels.filter(({ hasInitrd }) => hasInitrd).length;
  return bootBytes === undefined ? null : Math.max(0, bootBytes - files * BOOT_FILE_BYTES);
}

/** apt keeps the running kernel and the newest. If those are the same, it also keeps the one before. */
export function listOldKernels({ installed, kernels, runningKernel }: HostPackages): readonly string[] {
  const versions = kernels.map(({ version }) => version);
  const kept = versions.at(-1) === runningKernel ? versions.slice(-2) : [runningKernel, versions.at(-1)];
  return versions
    .filter((version) => !kept.includes(version))
    .map((version) => `linux-image-${version}`)
    .filter((name) => name in installed && installed[name]?.isHeld !== true);
}
