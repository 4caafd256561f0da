#!/bin/sh
# Adds the units for the network and the spare disks, and trims the boot. Runs in the guests' root.
set -eu
cd /etc/systemd/system

add_unit() { # NAME SERVICE-LINES
  printf '[Unit]\nBefore=incus.service lxd.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\n%s\n' "$2" > "$1.service"
  ln -s "../$1.service" multi-user.target.wants/
}

# shellcheck disable=SC2016 # systemd expands the variable.
add_unit lab-network 'ExecStart=ip address add ${ADDRESS}/24 dev eth0
ExecStart=ip link set eth0 up'
add_unit lab-disks 'ExecStart=/usr/local/sbin/lab-disk create'
mkdir incus.service.d
printf '[Service]\nEnvironment=INCUS_SKIP_INSTANCE_TYPES=true\n' > incus.service.d/lab.conf

: > /etc/fstab
for unit in systemd-binfmt.service systemd-pstore.service getty.target user@.service serial-getty@ttyS0.service e2scrub_reap.service \
  ldconfig.service systemd-udev-settle.service zfs-volume-wait.service zfs-share.service lxc.service lxc-net.service lxc-monitord.service timers.target; do
  ln -sf /dev/null "$unit"
done
# The first boot enables one of the two products.
rm -f ./*.wants/incus* ./*.wants/lxd*
mkdir -p sockets.target.wants ../system-generators
ln -s /dev/null ../system-generators/systemd-ssh-generator
sed -i /pam_systemd/d /etc/pam.d/common-session
sed -i /pam_motd/d /etc/pam.d/sshd
# The faster of two equally secure key exchanges.
echo 'KexAlgorithms curve25519-sha256' > /etc/ssh/sshd_config.d/lab.conf
# Without address space randomization, the emulator can reuse translated code.
echo kernel.randomize_va_space=0 > /etc/sysctl.d/lab.conf
# QEMU is in this root only to run the guests, and a daemon would test it at every start.
rm /usr/bin/qemu-system-*
