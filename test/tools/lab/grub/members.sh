# One emulated member, m1, that boots from its disk through GRUB. It is a member of the storage lab with other packages, another disk
# and other hardware.
# shellcheck shell=bash
for part in storage/members grub/root grub/image; do
  # shellcheck source=/dev/null
  . "$HERE/$part.sh"
done

require_member_support() {
  require_emulator_support
  build_once "$GUEST_ROOT" 'Debian 13 with a kernel, GRUB and QEMU' build_guest_root
  build_once "$IMAGE" "the guest's disk" build_image
}

finish_cluster() {
  prepare_members
  on m1 sh -ec 'grub-install /dev/vda
    update-grub
    incus storage create default dir
    incus launch busybox c1 --storage default' < /dev/null > /dev/null
}
