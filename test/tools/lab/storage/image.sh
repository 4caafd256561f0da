# Builds the disk, kernel and initramfs that the members of the storage lab start from.
# shellcheck shell=bash
IMAGE=$(cache_of storage-image "${ROOT_SOURCES[@]}" "$HERE"/storage/{image.sh,guest/*} "$HERE/emulated/guest/init")

build_image() (
  local work=$1.work
  rm -rf --one-file-system "$work"
  mkdir -p "$1" "$work"/{upper,work,root}
  trap 'rm -rf --one-file-system "$work"' EXIT
  ssh-keygen -q -t ed25519 -N '' -C root -f "$1/root.key"
  ssh-keygen -q -t ed25519 -N '' -C host -f "$1/host.key"
  # The mounts end with this shell.
  unshare --mount --propagation private bash -euc "$(declare -f; declare -p HERE GUEST_ROOT ZFS_MODULE); fill_image '$1' '$work'" \
    > "$work.log" 2>&1 || fail "the image could not be built: see $work.log"
  rm "$work.log"
)

fill_image() { # DIRECTORY WORK
  mount -t overlay -o "lowerdir=$GUEST_ROOT,upperdir=$2/upper,workdir=$2/work" disk "$2/root"
  cd "$2/root" || exit
  install -D -m 600 "$1/root.key.pub" root/.ssh/authorized_keys
  install -m 600 "$1/host.key" etc/ssh/ssh_host_ed25519_key
  install -D -t opt/lab "$HERE/storage/guest/first-boot.sh"
  install -t usr/local/sbin "$HERE/storage/guest/lab-disk"
  chroot . sh < "$HERE/storage/guest/units.sh"
  build_container_image opt/lab/busybox.tar.gz usr/bin/busybox
  prepare_kernel "$1"
  touch etc/.updated var/.updated
  mke2fs -q -t ext4 -E lazy_itable_init=0,lazy_journal_init=0 -d . "$1/disk.raw" 8G
}

# Adds the ZFS module where DKMS puts it, decompresses the modules that a member loads, and builds the initramfs.
prepare_kernel() { # DIRECTORY
  local version module index=10
  version=$(ls usr/lib/modules)
  list_modules() { chroot . modprobe -S "$version" --show-depends -a "$@" | awk '$1 == "insmod" && !seen[$2]++ { print "." $2 }'; }
  install -D -m 644 -t "usr/lib/modules/$version/updates/dkms" "$ZFS_MODULE"/*
  chroot . depmod "$version"
  list_modules virtio_blk virtio_net zfs btrfs dm_thin_pool loop fuse autofs4 | grep '\.xz$' | xargs xz -d
  chroot . depmod "$version"
  mkdir -p tmp/initrd/{bin,dev,proc,disk,modules}
  for module in $(list_modules crc32c_generic ext4 virtio_pci virtio_blk virtio_net); do cp "$module" "tmp/initrd/modules/$((index++))"; done
  cp usr/bin/busybox tmp/initrd/bin/
  install "$HERE/emulated/guest/init" tmp/initrd/
  chroot . sh -c 'cd /tmp/initrd && find . | busybox cpio -o -H newc' > "$1/initrd"
  rm -r tmp/initrd
  cp "boot/vmlinuz-$version" "$1/vmlinuz"
}
