/** Writes the files from which a member's scripts learn about its system, its kernels and what its services have loaded. */
import { findFreeBootBytes } from './old-kernels.ts';
import { buildListFiles } from './package-lists.ts';
import type { HostPackages, SimulatedMember } from './types.ts';
import type { World } from './world.ts';

/** Above the PIDs that Linux assigns, and below those of the other simulated processes. */
const FIRST_SERVICE_PID = 4_500_000;

/** Each simulated package has one file. */
export function getLibraryPath(name: string): string {
  return `/usr/lib/${name}.so`;
}

/** Returns null unless the unit is that of a service which has loaded a package's library. */
export function findServicePid(packages: HostPackages | undefined, unit: string): number | null {
  const index = Object.values(packages?.installed ?? {}).findIndex(({ service }) => `${service}.service` === unit);
  return index === -1 ? null : FIRST_SERVICE_PID + index;
}

export function writePackageFiles(world: World, member: SimulatedMember, packages: HostPackages): void {
  const disk = world.disk(member);
  // A file's change time tells the probe that it is new.
  const update = (path: string, content: string): void => {
    if (disk.read(path) !== content) disk.write(path, content);
  };
  const installed = Object.entries(packages.installed);
  const records = installed.map(
    ([name, { version, isUnfinished }]) =>
      `Package: ${name}\nStatus: install ok ${isUnfinished === true ? 'half-configured' : 'installed'}\nVersion: ${version}\n`,
  );
  update('etc/os-release', `ID=${packages.system}\n`);
  update('var/lib/dpkg/status', records.join('\n'));
  update('var/lib/apt/daily_lock', '');
  for (const [path, content] of Object.entries(buildListFiles(world.state.now))) update(path, content);
  update('proc/sys/kernel/osrelease', `${packages.runningKernel}\n`);
  for (const { version, hasInitrd } of packages.kernels) {
    update(`boot/vmlinuz-${version}`, '');
    if (hasInitrd) update(`boot/initrd.img-${version}`, 'initrd\n');
  }
  const freeBootBytes = findFreeBootBytes(packages);
  // The fake `stat` reads this.
  if (freeBootBytes !== null) update('boot/.free-bytes', `${String(freeBootBytes)}\n`);
  for (const [index, [name, { service }]] of installed.entries()) {
    if (service === undefined) continue;
    const entry = `proc/${String(FIRST_SERVICE_PID + index)}`;
    const mark = packages.outdatedServices.includes(service) ? ' (deleted)' : '';
    update(`${entry}/cgroup`, `0::/system.slice/${service}.service\n`);
    update(`${entry}/maps`, `7f0000000000-7f0000001000 r-xp 00000000 fe:00 1 ${getLibraryPath(name)}${mark}\n`);
  }
}
