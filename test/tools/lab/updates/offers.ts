/**
 * Makes host updates pending on every real member. An offer keeps the cluster and the earlier offers as they are, and
 * returns a one-line description. Each offer of a dummy package publishes a new version.
 */
import type { Machines } from '../machines.ts';
import { requireLabScript } from '../shell.ts';
import {
  describeBootTools,
  describeFirewall,
  describeKernel,
  describeModule,
  describeNotes,
  describeSlowPackage,
  type DummyPackage,
  FIREWALL_RULES,
  formatKernelRelease,
  type KernelOptions,
} from './dummy-packages.ts';
import { type Mirror, runOnAll, startMirror } from './mirror.ts';
import { connectInstances, findClient } from './network.ts';

export const UPDATE_NAMES = [
  'security',
  'ubuntu-month',
  'no-reboot',
  'slow-script',
  'kernel',
  'full-boot',
  'failing-dkms',
  'missing-zfs',
  'harmless',
  'no-forwarding',
  'no-dhcp',
  'no-containers',
] as const;

export type UpdateName = (typeof UPDATE_NAMES)[number];

export const BOOT_FILLER = '/boot/old-backup.img';
export const DRIVER_PACKAGE = 'lab-driver-dkms';

/** Enough for another kernel like the running one, but not for `LARGE_INITRD`. */
const FULL_BOOT_FREE_BYTES = 12 * 1024 * 1024;
const LARGE_INITRD = '16M';

const OFFERS: Readonly<Record<UpdateName, (lab: Machines, mirror: Mirror) => Promise<string>>> = {
  security: offerSecurityUpdates,
  'ubuntu-month': offerUbuntuMonth,
  'no-reboot': async (lab, mirror) => `${await offerPackage(lab, mirror, describeNotes)}, and needs no reboot`,
  'slow-script': async (lab, mirror) =>
    `${await offerPackage(lab, mirror, describeSlowPackage)}, and takes two minutes unless /run/lab-slow.continue exists`,
  kernel: async (lab, mirror) => `kernel ${await offerKernel(lab, mirror)} is pending`,
  'full-boot': offerKernelForFullBoot,
  'failing-dkms': offerKernelWithFailingBuild,
  'missing-zfs': offerKernelWithoutZfs,
  harmless: (lab, mirror) => offerFirewall(lab, mirror, 'none'),
  'no-forwarding': (lab, mirror) => offerFirewall(lab, mirror, 'forwarding'),
  'no-dhcp': (lab, mirror) => offerFirewall(lab, mirror, 'dhcp'),
  'no-containers': offerKernelWithoutContainers,
};

export function isUpdateName(word: string): word is UpdateName {
  return UPDATE_NAMES.some((name) => name === word);
}

export async function offerUpdate(lab: Machines, name: UpdateName): Promise<string> {
  return OFFERS[name](lab, await startMirror(lab));
}

/** Members are built from the release suite alone, so everything in the security suite is newer. */
async function offerSecurityUpdates(lab: Machines, mirror: Mirror): Promise<string> {
  await mirror.addSources('release', 'security');
  await mirror.fetchFilesFor('upgrade --with-new-pkgs');
  const count = await lab.must('m1', "apt-get -s upgrade --with-new-pkgs | grep '^Inst .*-security' | wc -l");
  return `${count} of Debian's security updates are pending`;
}

/** real/ubuntu.sh says which update is in which pocket. */
async function offerUbuntuMonth(lab: Machines, mirror: Mirror): Promise<string> {
  await requireLabScript(lab.place, ['month']);
  await runOnAll(lab, 'apt-get update -qq --error-on=any');
  await mirror.fetchFilesFor('upgrade --with-new-pkgs');
  const count = await lab.must('m1', "apt-get -s upgrade --with-new-pkgs | grep -c '^Inst '");
  return `${count} updates are pending, among them systemd, udev, netplan and libc`;
}

async function isInstalled(lab: Machines, name: string): Promise<boolean> {
  return (await lab.sh('m1', `dpkg -s ${name}`)).code === 0;
}

async function offerPackage(
  lab: Machines,
  mirror: Mirror,
  describe: (version: number) => DummyPackage,
): Promise<string> {
  const first = describe(mirror.getNextVersion());
  if (!(await isInstalled(lab, first.name))) {
    mirror.publish(first);
    await mirror.addSources('lab');
    await mirror.install(first.name);
  }
  const update = describe(mirror.getNextVersion());
  mirror.publish(update);
  await mirror.addSources('lab');
  return `version ${update.version} of ${update.name} is pending`;
}

/** The mirror keeps the installed version, as Debian's release suite does beside its security suite. */
async function offerFirewall(lab: Machines, mirror: Mirror, harm: keyof typeof FIREWALL_RULES): Promise<string> {
  await connectInstances(lab, mirror);
  const first = describeFirewall(mirror.getNextVersion());
  if (!(await isInstalled(lab, first.name))) {
    mirror.publish(first);
    await mirror.addSources('lab');
    await mirror.install(first.name);
  }
  const update = describeFirewall(mirror.getNextVersion(), FIREWALL_RULES[harm]);
  mirror.add(update);
  await mirror.addSources('lab');
  return `version ${update.version} of ${update.name} is pending, and needs a reboot`;
}

async function offerKernelWithoutContainers(lab: Machines, mirror: Mirror): Promise<string> {
  await connectInstances(lab, mirror);
  return `kernel ${await offerKernel(lab, mirror, { breaksContainers: true })} is pending, and starts no container`;
}

/** Afterward, the members report that they run this kernel, with ZFS loaded. */
async function installFirstKernel(lab: Machines, mirror: Mirror): Promise<void> {
  const modules = [describeModule('zfs'), describeModule('lab-driver')];
  mirror.publish(describeBootTools(), ...modules, ...describeKernel(mirror.getNextVersion()));
  await mirror.addSources('lab');
  await mirror.install('lab-boot', 'zfs-dkms');
  await mirror.install('linux-image-lab');
  await runOnAll(lab, 'systemctl restart lab-boot.service');
}

/** Returns the new kernel's release. */
async function offerKernel(lab: Machines, mirror: Mirror, options: KernelOptions = {}): Promise<string> {
  if (!(await isInstalled(lab, 'linux-image-lab'))) await installFirstKernel(lab, mirror);
  const version = mirror.getNextVersion();
  mirror.publish(...describeKernel(version, options));
  await mirror.addSources('lab');
  return formatKernelRelease(version);
}

async function offerKernelForFullBoot(lab: Machines, mirror: Mirror): Promise<string> {
  const release = await offerKernel(lab, mirror, { initrdSize: LARGE_INITRD });
  const size = `$(($(df --output=avail -B1 /boot | tail -n 1) - ${FULL_BOOT_FREE_BYTES}))`;
  await runOnAll(lab, `mountpoint -q /boot && rm -f ${BOOT_FILLER} && fallocate -l ${size} ${BOOT_FILLER}`);
  return `kernel ${release} is pending, and its initrd does not fit into /boot until ${BOOT_FILLER} is deleted`;
}

async function offerKernelWithFailingBuild(lab: Machines, mirror: Mirror): Promise<string> {
  const release = await offerKernel(lab, mirror, { incompatibleModule: 'lab-driver' });
  await mirror.install(DRIVER_PACKAGE);
  return `kernel ${release} is pending, and cannot be configured until ${DRIVER_PACKAGE} is removed`;
}

async function offerKernelWithoutZfs(lab: Machines, mirror: Mirror): Promise<string> {
  const release = await offerKernel(lab, mirror, { bringsHeaders: false });
  await createZfsPool(lab);
  return `kernel ${release} is pending, and has no ZFS module until linux-headers-${release} is installed`;
}

/** The snap brings its own ZFS tools, so the stand-ins work only for Debian's packages. */
async function createZfsPool(lab: Machines): Promise<void> {
  const client = await findClient(lab);
  if ((await lab.sh('m1', `${client} storage show tank`)).code === 0) return;
  for (const { name } of lab.members)
    await lab.must('m1', `${client} storage create tank zfs source=tank --target ${name} </dev/null`);
  await lab.must('m1', `${client} storage create tank zfs </dev/null`);
}
