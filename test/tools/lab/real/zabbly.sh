# A packaging of real members that behaves like Zabbly's: its package names, versions, paths, units and maintainer scripts, around Debian's
# binaries. It is a layer above that of Debian's Incus 6.0, and needs no further download.
# shellcheck shell=bash
# shellcheck source=/dev/null
PACKAGING=incus . "$HERE/real/deb.sh"
DEBIAN_LAYERS=$LAYERS
ZABBLY_LAYER=$(cache_of zabbly "$HERE"/real/{debian-root,deb,zabbly}.sh "$HERE"/real/zabbly/{*.sh,*/*})
LAYERS=$ZABBLY_LAYER:$DEBIAN_LAYERS

prepare_layers() {
  build_once "$MEMBER_ROOT" 'Debian 13 with systemd and snapd' build_member_root snapd
  PACKAGING=incus build_once "$CONTAINER_LAYER" 'a member with the packages of incus' build_layer
  build_once "$ZABBLY_LAYER" "a member with packages like Zabbly's" build_zabbly_layer
}

build_zabbly_layer() (
  local work=$1.work
  rm -rf --one-file-system "$work"
  mkdir -p "$1" "$work"/{work,root}
  trap 'rm -rf --one-file-system "$work"' EXIT
  unshare --mount --propagation private --net --pid --fork --kill-child bash -ec '
    mount -t overlay -o "lowerdir=$1,upperdir=$2,workdir=$3/work" disk "$3/root"
    cd "$3/root"
    mount -t proc proc proc
    mount --bind /dev dev
    mount --bind -o ro "$4" mnt
    chroot . env -i PATH=/usr/sbin:/usr/bin bash /mnt/repackage.sh' bash "$DEBIAN_LAYERS" "$1" "$work" "$HERE/real/zabbly" > "$work.log" 2>&1 ||
    fail "the packages could not be built: see $work.log"
  rm "$work.log"
)
