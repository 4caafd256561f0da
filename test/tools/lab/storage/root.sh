# The packages of a member of the storage lab, and the ZFS module for its kernel. QEMU runs from the same directory.
# shellcheck shell=bash
ROOT_SOURCES=("$HERE/real/debian-root.sh" "$HERE/storage/root.sh")
GUEST_ROOT=$(cache_of storage-root "${ROOT_SOURCES[@]}")
ZFS_MODULE=$(cache_of storage-zfs "${ROOT_SOURCES[@]}")
GUEST_PACKAGES='linux-image-cloud-amd64 tiny-initramfs udev kmod e2fsprogs busybox-static incus-base lxd lxd-client lvm2
  thin-provisioning-tools btrfs-progs zfsutils-linux qemu-system-x86 qemu-utils'

build_guest_root() { # DIRECTORY
  bootstrap "$1" trixie "$MEMBER_PACKAGES,$(xargs <<< "$GUEST_PACKAGES" | tr ' ' ,)" contrib
  rm "$1"/etc/ssh/ssh_host_*
  chroot "$1" useradd --create-home --uid 1000 --password '*' --shell /bin/bash ops
  install -m 440 <(echo 'ops ALL=(ALL) NOPASSWD: ALL') "$1/etc/sudoers.d/ops"
}

# DKMS compiles the module natively, in a layer that is then discarded. Without CAP_SYS_MODULE, it cannot load it here.
build_zfs_module() ( # DIRECTORY
  local work=$1.work
  rm -rf --one-file-system "$work"
  mkdir -p "$1" "$work"/{upper,work,root}
  trap 'rm -rf --one-file-system "$work"' EXIT
  # shellcheck disable=SC2016
  unshare --mount --propagation private --pid --fork --kill-child bash -ec '
    mount -t overlay -o "lowerdir=$1,upperdir=$2/upper,workdir=$2/work" disk "$2/root"
    cd "$2/root"
    mount -t proc proc proc
    mount --bind /dev dev
    mount --bind -o ro /etc/resolv.conf etc/resolv.conf
    touch etc/hosts
    mount --bind -o ro /etc/hosts etc/hosts
    mount --bind -o ro /etc/apt/apt.conf.d etc/apt/apt.conf.d
    setpriv --bounding-set -sys_module chroot . sh -ec "$3"' bash "$GUEST_ROOT" "$work" "$(print_zfs_build_script)" \
    > "$work.log" 2>&1 || fail "the ZFS module could not be built: see $work.log"
  cp "$work"/upper/usr/lib/modules/*/updates/dkms/{spl,zfs}.ko* "$1/"
  rm "$work.log"
)

# The headers come last and without DKMS's hook, so that the build starts only after debug information is turned off.
print_zfs_build_script() {
  cat << 'END'
export DEBIAN_FRONTEND=noninteractive
version=$(ls /usr/lib/modules)
apt-get update -q
apt-get install -qy --no-install-recommends zfs-dkms
rm /etc/kernel/header_postinst.d/dkms
apt-get install -qy --no-install-recommends "linux-headers-$version"
sed -i /CONFIG_DEBUG_INFO/d "/usr/src/linux-headers-$version/include/config/auto.conf"
dkms autoinstall -k "$version"
END
}
