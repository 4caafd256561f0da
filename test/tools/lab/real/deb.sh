# The Debian packagings of real members: Debian 13's unmodified packages, installed once in a layer above the root file system. The only
# change to one of their units lets LXCFS start in a container.
# shellcheck shell=bash
REVISIONS=(deb)
CONTAINER_LAYER=$(cache_of "$PACKAGING" "$HERE"/real/{debian-root,deb}.sh)
LAYERS=$CONTAINER_LAYER:$MEMBER_ROOT

prepare_layers() {
  build_once "$MEMBER_ROOT" 'Debian 13 with systemd and snapd' build_member_root snapd
  build_once "$CONTAINER_LAYER" "a member with the packages of $PACKAGING" build_layer
}

build_layer() (
  local work=$1.work script
  rm -rf --one-file-system "$work"
  mkdir -p "$1/opt/lab" "$work"/{work,root}
  trap 'rm -rf --one-file-system "$work"' EXIT
  source_of trixie-backports > "$1/opt/lab/backports.list"
  # A member of Incus 6.0 gets the package `incus` and the packages of 7.0 in /opt/lab/newer, for upgrades without a network.
  case $PACKAGING in
    lxd) script='get lxd lxd-client' ;;
    incus-7) script='get -t trixie-backports incus-base' ;;
    *) script='get incus-base; mkdir /opt/lab/newer; offer() { get -d -o Dir::Cache::Archives=/opt/lab/newer "$@"; }
offer incus; offer -t trixie-backports incus' ;;
  esac
  unshare --mount --propagation private --pid --fork --kill-child bash -ec '
    mount -t overlay -o "lowerdir=$1,upperdir=$2,workdir=$3/work" disk "$3/root"
    cd "$3/root"
    mount -t proc proc proc
    mount --bind /dev dev
    mount --bind -o ro /etc/resolv.conf etc/resolv.conf
    touch etc/hosts
    mount --bind -o ro /etc/hosts etc/hosts
    mount --bind -o ro /etc/apt/apt.conf.d etc/apt/apt.conf.d
    chroot . sh -ec "$4"' bash "$MEMBER_ROOT" "$1" "$work" "$(print_install_script "$script")" > "$work.log" 2>&1 ||
    fail "the packages could not be installed: see $work.log"
  rm "$work.log"
  build_container_image "$1/opt/lab/busybox.tar.gz" "$1/usr/bin/busybox"
)

print_install_script() { # COMMANDS
  cat << END
export DEBIAN_FRONTEND=noninteractive
get() { apt-get install -qy --no-install-recommends "\$@"; }
install -m 755 /dev/null /usr/sbin/policy-rc.d
echo 'exit 101' > /usr/sbin/policy-rc.d
mv /opt/lab/backports.list /etc/apt/sources.list.d/
apt-get update -q
get busybox-static
$1
apt-get clean
rm -r /usr/sbin/policy-rc.d /var/lib/apt/lists/*
for unit in snapd.service snapd.socket snapd.seeded.service; do ln -sf /dev/null /etc/systemd/system/\$unit; done
mkdir -p /etc/systemd/system/lxcfs.service.d
printf '[Unit]\nConditionVirtualization=\n' > /etc/systemd/system/lxcfs.service.d/lab.conf
END
}
