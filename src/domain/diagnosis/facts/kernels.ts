/** Which of a host's installed kernels it will boot next. */
import { getMemberTime } from '../../cluster/freshness.ts';
import type { InstalledKernel, UnusedKernel } from '../../observation/boot-facts.ts';
import type { MemberObservation } from '../../observation/observation.ts';

export function compareVersions(a: string, b: string): number {
  // A process's first comparison takes 10 ms, and most hosts run their newest kernel.
  return a === b ? 0 : a.localeCompare(b, 'en', { numeric: true });
}

/** Compares the releases without their flavors, such as `-generic` and `-lowlatency`. */
export function isNewerKernel(version: string, other: string): boolean {
  const withoutFlavor = (full: string): string => full.replace(/-[a-z].*/, '');
  return compareVersions(withoutFlavor(version), withoutFlavor(other)) > 0;
}

function findNewest(kernels: readonly InstalledKernel[]): InstalledKernel | undefined {
  return kernels.toSorted((a, b) => compareVersions(a.version, b.version)).at(-1);
}

/**
 * Returns the newest kernel that was installed since the boot and is not older than the running one. A kernel that was
 * already there at the boot does not count: the boot loader passed it over, so the host is pinned to an older one.
 */
export function findPendingKernel(observation: MemberObservation): InstalledKernel | undefined {
  const { kernels, uptimeMs } = observation.facts ?? {};
  if (kernels === undefined) return undefined;
  const pending = kernels.installed.filter(({ version, installedAt }) =>
    uptimeMs === undefined
      ? compareVersions(version, kernels.running) > 0
      : installedAt > getMemberTime(observation) - uptimeMs && compareVersions(version, kernels.running) >= 0,
  );
  return findNewest(pending);
}

/**
 * Lists the kernels that the host may boot next. Without a pending one, that is the running kernel, or the newest if the
 * running one was chosen in the boot menu only once.
 */
export function listNextKernels(observation: MemberObservation): readonly InstalledKernel[] {
  const pending = findPendingKernel(observation);
  if (pending !== undefined) return [pending];
  const { running, installed = [] } = observation.facts?.kernels ?? {};
  const newest = findNewest(installed);
  return installed.filter((kernel) => kernel.version === running || kernel === newest);
}

/** Returns both kernels if the last boot passed over a newer one, and no kernel has been installed since. */
export function findUnusedKernel(observation: MemberObservation): UnusedKernel | null {
  const { running, installed = [] } = observation.facts?.kernels ?? {};
  const newest = findNewest(installed)?.version;
  if (running === undefined || newest === undefined || findPendingKernel(observation) !== undefined) return null;
  return isNewerKernel(newest, running) ? { running, installed: newest } : null;
}
