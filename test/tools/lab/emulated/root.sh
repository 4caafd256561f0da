# The packages of an emulated member. QEMU and the native servers run from the same directory, so this machine needs none of them.
# shellcheck shell=bash
GUEST_ROOT=$(cache_of guest-root "$HERE/real/debian-root.sh" "$HERE/emulated/root.sh")
# Neither product depends on the QEMU modules, without which no virtual machine starts on Ceph.
GUEST_PACKAGES='linux-image-amd64 tiny-initramfs udev kmod apparmor e2fsprogs busybox-static nftables iputils-ping incus lxd lxd-client ovmf
  qemu-system-modules-spice qemu-block-extra qemu-utils ceph-common ceph-mon ceph-osd ceph-mgr openvswitch-switch ovn-host ovn-central'

build_guest_root() { # DIRECTORY
  bootstrap "$1" trixie "$MEMBER_PACKAGES,$(xargs <<< "$GUEST_PACKAGES" | tr ' ' ,)"
  rm "$1"/etc/ssh/ssh_host_*
  chroot "$1" useradd --create-home --uid 1000 --password '*' --shell /bin/bash ops
  install -m 440 <(echo 'ops ALL=(ALL) NOPASSWD: ALL') "$1/etc/sudoers.d/ops"
  rm -r "$1"/usr/lib/modules/*/kernel/{sound,drivers/{gpu,media,infiniband,net/{ethernet,wireless}}}
}
