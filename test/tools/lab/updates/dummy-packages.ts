/** Dummy packages for real members, which have no kernel or boot loader of their own. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface DummyPackage {
  readonly name: string;
  readonly version: number;
  readonly depends?: readonly string[];
  /** Contents by path, with the maintainer scripts under `DEBIAN`. Scripts are made executable. */
  readonly files?: Readonly<Record<string, string | Buffer>>;
}

export interface KernelOptions {
  readonly initrdSize?: string;
  /** Whether the update also installs the headers, without which no module is built. Defaults to true. */
  readonly bringsHeaders?: boolean;
  /** A module whose build fails. */
  readonly incompatibleModule?: string;
  /** No container of Debian's packagings starts while the member runs this kernel. */
  readonly breaksContainers?: boolean;
}

const VMLINUZ_BYTES = 1024 * 1024;

function readFile(name: string): string {
  return readFileSync(new URL(`files/${name}`, import.meta.url), 'utf8');
}

function formatScript(...lines: readonly string[]): string {
  return ['#!/bin/sh -e', ...lines, ''].join('\n');
}

/** The members have no mkfs. */
function buildEmptyFileSystem(): Buffer {
  const dir = mkdtempSync(join(tmpdir(), 'lab-boot-'));
  try {
    execFileSync('mkfs.ext4', ['-q', '-m', '0', join(dir, 'image'), '96M']);
    return readFileSync(join(dir, 'image'));
  } finally {
    rmSync(dir, { recursive: true });
  }
}

/** Gives a member a /boot of its own, and stand-ins for a boot loader, initramfs-tools, DKMS and the ZFS tools. */
export function describeBootTools(): DummyPackage {
  return {
    name: 'lab-boot',
    version: 1,
    files: {
      'usr/share/lab-boot/empty.img': buildEmptyFileSystem(),
      'usr/libexec/lab-boot': readFile('boot.sh'),
      'usr/lib/systemd/system/lab-boot.service': readFile('lab-boot.service'),
      'usr/sbin/dkms': readFile('dkms.sh'),
      'usr/sbin/update-initramfs': readFile('update-initramfs.sh'),
      'usr/sbin/zfs': readFile('zfs.sh'),
      'usr/sbin/zpool': readFile('zfs.sh'),
      'DEBIAN/postinst': formatScript(
        'cp --sparse=always /usr/share/lab-boot/empty.img /var/lib/lab-boot.img',
        'systemctl enable --now lab-boot.service',
      ),
    },
  };
}

export function describeModule(module: string): DummyPackage {
  return { name: `${module}-dkms`, version: 1, files: { [`usr/src/${module}-dkms/dkms.conf`]: '' } };
}

export function formatKernelRelease(version: number): string {
  return `99.0.${version}-lab`;
}

/** As on Debian, each kernel has packages of its own, and an update of `linux-image-lab` pulls them in. */
export function describeKernel(version: number, options: KernelOptions = {}): readonly DummyPackage[] {
  const { initrdSize = '2M', bringsHeaders = true, incompatibleModule = '', breaksContainers = false } = options;
  const release = formatKernelRelease(version);
  const image = {
    name: `linux-image-${release}`,
    version,
    depends: ['lab-boot'],
    files: {
      [`boot/vmlinuz-${release}`]: 'k'.repeat(VMLINUZ_BYTES),
      [`usr/lib/modules/${release}/initrd-size`]: initrdSize,
      ...(breaksContainers && { [`usr/lib/modules/${release}/breaks-containers`]: '' }),
      'DEBIAN/postinst': formatScript(`dkms autoinstall -k ${release}`, `update-initramfs -c -k ${release}`),
      'DEBIAN/postrm': formatScript(`rm -f /boot/initrd.img-${release} /lib/modules/${release}/modules.dep`),
    },
  };
  const headers = {
    name: `linux-headers-${release}`,
    version,
    depends: ['lab-boot'],
    files: {
      [`usr/src/linux-headers-${release}/incompatible`]: incompatibleModule,
      'DEBIAN/postinst': formatScript(`dkms autoinstall -k ${release}`),
    },
  };
  const depends = bringsHeaders ? [image.name, headers.name] : [image.name];
  return [image, headers, { name: 'linux-image-lab', version, depends }];
}

/** No service uses its file, so an update needs no reboot. */
export function describeNotes(version: number): DummyPackage {
  return { name: 'lab-notes', version, files: { 'usr/share/lab-notes/version': `${version}\n` } };
}

export function describeSlowPackage(version: number): DummyPackage {
  return { name: 'lab-slow', version, files: { 'DEBIAN/postinst': readFile('slow-postinst.sh') } };
}

/** The rules of `lab-firewall`. Docker sets the first, and the second stands for a DHCP server that has ended. */
export const FIREWALL_RULES = {
  none: '',
  forwarding: 'chain forward { type filter hook forward priority 0; policy drop; }',
  dhcp: 'chain input { type filter hook input priority 0; udp dport 67 drop; }',
};

/** Its rules are loaded at the next boot, which it asks for. They replace the table, which outlives a lab member's boot. */
export function describeFirewall(version: number, rules: string = ''): DummyPackage {
  return {
    name: 'lab-firewall',
    version,
    files: {
      'usr/share/lab-firewall/rules': `table inet lab\ndelete table inet lab\ntable inet lab {\n${rules}\n}\n`,
      'usr/lib/systemd/system/lab-firewall.service': readFile('lab-firewall.service'),
      'DEBIAN/postinst': formatScript(
        'systemctl enable lab-firewall.service',
        '[ -z "$2" ] || touch /run/reboot-required',
      ),
    },
  };
}
