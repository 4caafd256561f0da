#!/bin/sh
# Does at each boot what a boot loader and a kernel would: mounts /boot, and makes the member report its newest kernel as
# running. All mounts are in the member's own mount namespace.
set -eu
mountpoint -q /boot || mount -o loop /var/lib/lab-boot.img /boot
release=$(find /boot -name 'vmlinuz-*' | sed 's|^/boot/vmlinuz-||' | sort -V | tail -n 1)
[ -n "$release" ] || exit 0
[ -s "/boot/initrd.img-$release" ] || exec systemctl --no-block poweroff
mkdir -p /run/initramfs
echo "$release" > /run/lab-osrelease
mount --bind /run/lab-osrelease /proc/sys/kernel/osrelease
if grep -q /zfs.ko "/lib/modules/$release/modules.dep"; then
  mount -t tmpfs modules /sys/module
  mkdir /sys/module/zfs
  echo 2.3.2 > /sys/module/zfs/version
fi
if [ -e "/lib/modules/$release/breaks-containers" ]; then
  mount -t tmpfs hooks /usr/share/lxc/config/common.conf.d
  echo 'lxc.hook.pre-start = /bin/false' > /usr/share/lxc/config/common.conf.d/99-lab.conf
fi
