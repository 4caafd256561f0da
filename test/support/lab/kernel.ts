/** A dummy kernel package for real members, which have no kernel of their own. */
import type { Lab } from '../../tools/lab/lab.ts';

export const KERNEL = '99.0.0-1-lab';
export const KERNEL_PACKAGE = `linux-image-${KERNEL}`;
export const INITRD = `/boot/initrd.img-${KERNEL}`;
const ROOM = '/var/tmp/boot-has-room';

/** Like a real one, it builds the initrd when it is configured, which fails while `/boot` is full. */
const BUILD = `
  mkdir -p /var/tmp/kernel/DEBIAN /var/tmp/kernel/boot /var/tmp/kernel-repository && cd /var/tmp/kernel
  printf 'Package: ${KERNEL_PACKAGE}\\nVersion: 1\\nArchitecture: all\\nMaintainer: lab <lab@example.com>\\nDescription: dummy\\n' >DEBIAN/control
  printf '#!/bin/sh\\ntest -e ${ROOM} && echo initrd >${INITRD}\\n' >DEBIAN/postinst
  chmod 755 DEBIAN DEBIAN/postinst && echo kernel >boot/vmlinuz-${KERNEL}
  dpkg-deb --build . /var/tmp/kernel-repository/kernel.deb && cd /var/tmp/kernel-repository
  { dpkg-deb -f kernel.deb; echo Filename: ./kernel.deb; stat -c 'Size: %s' kernel.deb; sha256sum kernel.deb | sed 's/^/SHA256: /; s/  .*//'; } >Packages`;

/** Leaves the package half-configured, and `/boot` with room again. */
export async function failKernelInstallation(lab: Lab, member: string): Promise<void> {
  await lab.must(member, `rm -f ${ROOM}; ${BUILD}`);
  await lab.must(member, `! dpkg -i /var/tmp/kernel-repository/kernel.deb && touch ${ROOM}`);
}

/** Makes the package available to apt. */
export async function offerKernel(lab: Lab, member: string): Promise<void> {
  const list = '/etc/apt/sources.list.d/kernel.list';
  await lab.must(
    member,
    `echo 'deb [trusted=yes] file:/var/tmp/kernel-repository ./' >${list} &&
    apt-get update -o Dir::Etc::SourceList=${list} -o Dir::Etc::SourceParts=- -o APT::Get::List-Cleanup=0`,
  );
}

export async function removeKernel(lab: Lab, member: string): Promise<void> {
  await lab.must(member, `dpkg --purge ${KERNEL_PACKAGE} && rm -f ${INITRD} /etc/apt/sources.list.d/kernel.list`);
}
