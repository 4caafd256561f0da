#!/bin/sh
# Configures the boot, and writes the partition table and GRUB to /tmp/disk.raw. Runs in the guest's root, after the storage lab's units.sh.
set -eu
GRUB=/usr/lib/grub/i386-pc
# The kernel options that are turned off are slow to emulate.
OPTIONS='console=ttyS0 net.ifnames=0 systemd.show_status=0 tsc=reliable mitigations=off nokaslr nowatchdog init_on_alloc=0'
OPTIONS="$OPTIONS hardened_usercopy=off cryptomgr.notests lsm=capability"

cd /etc/systemd/system
rm lab-disks.service multi-user.target.wants/lab-disks.service
# QEMU passes the address as the machine's serial number.
sed -i '/^\[Service\]/a EnvironmentFile=/sys/class/dmi/id/product_serial' lab-network.service
echo '/dev/vda1 / ext4 noatime 0 0' > /etc/fstab

# A small initrd is quick to build on the member.
printf '%s\n' MODULES=list BUSYBOX=n COMPRESSLEVEL=1 RESUME=none FSTYPE=ext4 > /etc/initramfs-tools/conf.d/lab
printf '%s\n' virtio_pci virtio_blk virtio_net >> /etc/initramfs-tools/modules
update-initramfs -u

sed -i -e 's/^GRUB_TIMEOUT=.*/GRUB_TIMEOUT=0/' -e "s/^GRUB_CMDLINE_LINUX=.*/GRUB_CMDLINE_LINUX=\"$OPTIONS\"/" \
  -e 's/^#GRUB_TERMINAL=/GRUB_TERMINAL=/' /etc/default/grub
# grub-install and update-grub need the disk as a device. This is enough for the first boot, after which the member runs both.
mkdir -p /boot/grub
printf '%s\n' "linux /vmlinuz root=/dev/vda1 quiet $OPTIONS" 'initrd /initrd.img' boot > /boot/grub/grub.cfg
cp -r "$GRUB" /boot/grub/
cd /tmp
truncate -s 8193M disk.raw
echo 'start=2048, type=linux, bootable' | sfdisk -q disk.raw
dd if="$GRUB/boot.img" of=disk.raw bs=440 count=1 conv=notrunc status=none
grub-mkimage -O i386-pc -p '(hd0,msdos1)/boot/grub' biosdisk part_msdos ext2 | dd of=disk.raw bs=512 seek=1 conv=notrunc status=none
