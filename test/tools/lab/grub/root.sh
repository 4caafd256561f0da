# The packages of the member that boots through GRUB. Its kernel is the release suite's. QEMU runs from the same directory.
# shellcheck shell=bash
ROOT_SOURCES=("$HERE/real/debian-root.sh" "$HERE/grub/root.sh")
GUEST_ROOT=$(cache_of grub-root "${ROOT_SOURCES[@]}")
GUEST_PACKAGES='linux-image-cloud-amd64 initramfs-tools zstd grub-pc fdisk udev kmod e2fsprogs busybox-static incus-base qemu-system-x86
  qemu-utils'

build_guest_root() { # DIRECTORY
  bootstrap "$1" trixie "$MEMBER_PACKAGES,$(xargs <<< "$GUEST_PACKAGES" | tr ' ' ,)"
  rm "$1"/etc/ssh/ssh_host_*
  chroot "$1" useradd --create-home --uid 1000 --password '*' --shell /bin/bash ops
  install -m 440 <(echo 'ops ALL=(ALL) NOPASSWD: ALL') "$1/etc/sudoers.d/ops"
}
