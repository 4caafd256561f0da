# Builds a disk with a partition table, GRUB and one kernel, without a loop device.
# shellcheck shell=bash
IMAGE=$(cache_of grub-image "${ROOT_SOURCES[@]}" "$HERE"/grub/{image,guest}.sh "$HERE"/storage/{image.sh,guest/*})

# Called by build_image of the storage lab.
fill_image() { # DIRECTORY WORK
  mount -t overlay -o "lowerdir=$GUEST_ROOT,upperdir=$2/upper,workdir=$2/work" disk "$2/root"
  cd "$2/root" || exit
  install -D -m 600 "$1/root.key.pub" root/.ssh/authorized_keys
  install -m 600 "$1/host.key" etc/ssh/ssh_host_ed25519_key
  mkdir -p opt/lab
  build_container_image opt/lab/busybox.tar.gz usr/bin/busybox
  chroot . sh < "$HERE/storage/guest/units.sh"
  sh "$HERE/storage/guest/first-boot.sh" . m1 incus
  chroot . sh < "$HERE/grub/guest.sh"
  mv tmp/disk.raw "$1/"
  touch etc/.updated var/.updated
  mke2fs -q -F -t ext4 -E offset=1048576,lazy_itable_init=0,lazy_journal_init=0 -d . "$1/disk.raw" 8G
}
