/** Decides whether a host would come back from a reboot, for the stop gate and for the finding `reboot-unsafe`. */
import type { BootHazard } from '../../finding/kinds/host.ts';
import type { Kernels } from '../../observation/boot-facts.ts';
import type { ClusterObservation, MemberObservation } from '../../observation/observation.ts';
import { hasZfsTools, toZfsSeries } from '../../observation/zfs-tools.ts';
import { listNextKernels } from '../facts/kernels.ts';
import { isHeldFrom, isKernelUnjudged, isRebootDue, listHeldUpdates } from './failed-updates.ts';

/** `installing`: apt or dpkg is at work. The others name what could not be read. */
export type BootDoubt = 'installing' | 'packages' | 'zfs-version' | 'pools' | 'other-hosts';

export type BootOutlook =
  | { readonly kind: 'safe' }
  | { readonly kind: 'unknown'; readonly doubt: BootDoubt }
  | BootHazard;

/** The packages without which a host does not boot, find its disks, or answer over SSH. */
const BOOT_PACKAGES: readonly RegExp[] = [
  /^linux-(?:image|modules|binary|base|firmware|zabbly)|^(?:proxmox|pve)-kernel|^firmware-|microcode$|dkms$|^kmod$/,
  /^(?:initramfs-tools|dracut|grub|shim|flash-kernel|u-boot)|-initramfs$/,
  /^(?:systemd|libsystemd|udev|dbus|libc6$|libc-bin$|libpam|util-linux$|mount$|snapd$)/,
  /^(?:zfs|lvm2$|dmsetup$|mdadm$|cryptsetup|multipath-tools|open-iscsi$)/,
  /^(?:openssh-server$|sudo|netplan|ifupdown|network-manager$|openvswitch-switch$)/,
];

/** Returns only the first hazard, because finishing an installation also builds the initrd and the modules. */
export function assessNextBoot(cluster: ClusterObservation, host: MemberObservation): BootOutlook {
  return (
    checkPackages(host) ??
    checkFailedKernel(cluster, host) ??
    checkFailedPackages(cluster, host) ??
    checkInitrd(host) ??
    checkZfsTools(host) ??
    checkOtherHosts(cluster, host) ?? { kind: 'safe' }
  );
}

export function isBootHazard(outlook: BootOutlook): outlook is BootHazard {
  return outlook.kind !== 'safe' && outlook.kind !== 'unknown';
}

function checkPackages({ facts }: MemberObservation): BootOutlook | null {
  // Without the probe's facts about files, it is not even known whether the host has dpkg.
  const unfinished = facts?.leftovers === null ? null : facts?.unfinishedPackages;
  if (unfinished === undefined) return null;
  if (unfinished === null) return { kind: 'unknown', doubt: 'packages' };
  const packages = unfinished.packages.filter(({ name }) => BOOT_PACKAGES.some((pattern) => pattern.test(name)));
  if (packages.length === 0) return null;
  if (unfinished.isBusy) return { kind: 'unknown', doubt: 'installing' };
  return {
    kind: 'packages-unfinished',
    packages: packages.map(({ name }) => name),
    halfInstalled: packages.filter(({ isHalfInstalled }) => isHalfInstalled).map(({ name }) => name),
    includesDaemon: unfinished.packages.some(({ name }) => facts?.package?.names?.includes(name) === true),
  };
}

function listUntriedKernels(host: MemberObservation): readonly string[] {
  const versions = listNextKernels(host).map(({ version }) => version);
  return versions.filter((version) => version !== host.facts?.kernels?.running);
}

function checkOtherHosts(cluster: ClusterObservation, host: MemberObservation): BootOutlook | null {
  const isUnjudged = listUntriedKernels(host).some((kernel) => isKernelUnjudged(cluster, kernel));
  return isUnjudged ? { kind: 'unknown', doubt: 'other-hosts' } : null;
}

function checkFailedKernel(cluster: ClusterObservation, host: MemberObservation): BootOutlook | null {
  for (const kernel of listUntriedKernels(host)) {
    const failure = listHeldUpdates(cluster).find(
      (held) =>
        held.update.kind === 'kernel' && held.update.kernel === kernel && isHeldFrom(held, cluster, host.member),
    );
    if (failure !== undefined) return { kind: 'kernel-failed', kernel, failure };
  }
  return null;
}

/** Updates that were installed outside a run, as by unattended-upgrades, are probably on the other hosts too. */
function checkFailedPackages(cluster: ClusterObservation, host: MemberObservation): BootOutlook | null {
  const failure = listHeldUpdates(cluster).find(
    (held) => held.update.kind === 'packages' && held.update.wasDue === true && isHeldFrom(held, cluster, host.member),
  );
  return failure !== undefined && isRebootDue(cluster, host) ? { kind: 'packages-failed', failure } : null;
}

/** Every kernel that the host may boot counts. The last boot may have passed one over only because it did not start. */
function checkInitrd(observation: MemberObservation): BootOutlook | null {
  const kernels = observation.facts?.kernels;
  if (kernels === undefined) return null;
  const broken = listNextKernels(observation).find(
    ({ initrd }) => initrd === 'empty' || (initrd === 'missing' && needsInitrd(kernels)),
  );
  if (broken === undefined) return null;
  return { kind: 'initrd-missing', kernel: broken.version, isRunning: broken.version === kernels.running };
}

/** The running kernel shows how the host boots. If that has been removed from `/boot`, the other kernels do. */
function needsInitrd({ running, installed, isBootedWithInitrd }: Kernels): boolean {
  const current = installed.filter(({ version }) => version === running);
  return (
    isBootedWithInitrd === true || (current.length > 0 ? current : installed).some(({ initrd }) => initrd !== 'missing')
  );
}

/** As for the initrd, every kernel that the host may boot counts. One without the module has a finding of its own. */
function checkZfsTools(observation: MemberObservation): BootOutlook | null {
  const { kernels, pools, snapZfs } = observation.facts ?? {};
  if (snapZfs === undefined || pools?.every(({ driver }) => driver !== 'zfs') === true) return null;
  const lacking = listNextKernels(observation).find(
    ({ hasZfs, zfsVersion = null }) => hasZfs === true && !hasZfsTools(snapZfs, zfsVersion),
  );
  if (lacking === undefined) return null;
  const module = toZfsSeries(lacking.zfsVersion ?? null);
  if (module === null) return { kind: 'unknown', doubt: 'zfs-version' };
  if (pools == null) return { kind: 'unknown', doubt: 'pools' };
  const { tools, supportsExternal } = snapZfs;
  const kernel = lacking.version;
  return { kind: 'zfs-tools-missing', kernel, isRunning: kernel === kernels?.running, module, tools, supportsExternal };
}
