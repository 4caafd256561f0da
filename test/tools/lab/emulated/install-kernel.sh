#!/bin/bash
# Runs on a guest: installs the kernel packages in this directory, and loads the new kernel for the next reboot.
set -eu
cd "$(dirname "$0")"
export DEBIAN_FRONTEND=noninteractive
dpkg --force-unsafe-io -i linux-base_*.deb
dpkg --force-unsafe-io -i ./*.deb
version=$(readlink /vmlinuz | cut -d- -f2-) index=10
mkdir -p initrd/{bin,dev,proc,disk,modules}
for module in $(modprobe -S "$version" --show-depends -a virtio_blk virtio_net | awk '$1 == "insmod" && !seen[$2]++ { print $2 }'); do
  index=$((index + 1))
  xz -dc "$module" > "initrd/modules/$index"
done
cp /usr/bin/busybox initrd/bin/
install init initrd/
(cd initrd && find . | busybox cpio -o -H newc) > initrd.cpio
kexec --load /vmlinuz --initrd=initrd.cpio --reuse-cmdline
