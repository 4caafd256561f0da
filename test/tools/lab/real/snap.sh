# The snap packaging of real members: unsigned snaps of Debian 12's LXD, installed once on a template whose disk becomes a layer of every
# member. snapd numbers unsigned revisions x1, x2 and so on in the order of their installation.
# shellcheck shell=bash
REVISIONS=(501 502)
BASE_PACKAGES=lxd,lxd-client,lxcfs,curl,busybox-static,iproute2,procps,mount,dnsmasq-base,nftables
BASE_ROOT=$(cache_of lxd-base "$HERE/real/debian-root.sh" <(echo "$BASE_PACKAGES"))
TEMPLATE=$(cache_of snap-template "$HERE"/real/{debian-root,snap}.sh "$HERE"/real/snap/*/* "$HERE/older.py")
LAYERS=$TEMPLATE:$MEMBER_ROOT

prepare_layers() {
  build_once "$MEMBER_ROOT" 'Debian 13 with systemd and snapd' build_member_root snapd &
  build_once "$BASE_ROOT" "the base snap with Debian 12's LXD" bootstrap bookworm "$BASE_PACKAGES" &
  wait_jobs || fail 'the root file system could not be built'
  build_once "$TEMPLATE" 'a member with the snaps installed' build_template
}

# The template is the only member of a lab without a network.
build_template() (
  LAB=$1.lab BRIDGE_ADDRESS=template-$$
  local files=$LAB/m1/upper/opt/lab
  rm -rf --one-file-system "$LAB"
  mkdir -p "$files"
  trap 'stop_store; remove_member m1; rm -rf --one-file-system "$LAB"' EXIT
  pack_snaps "$files"
  build_container_image "$files/busybox.tar.gz" "$BASE_ROOT/bin/busybox"
  prepare_template "$LAB/m1/upper"
  start_unplugged m1 "$MEMBER_ROOT" "$(cpu_of m1)"
  wait_for 120 'the template to boot' boot_seen m1
  install_snaps
  on m1 sh -ec 'systemctl stop snap.lxd.daemon.unix.socket snap.lxd.daemon.service snapd.socket snapd.service
    rm -rf /opt/lab/snapd.snap /opt/lab/core22.snap /var/snap/lxd/common/lxd/*' > /dev/null
  power_off m1
  remove_member m1
  rm -rf "$LAB"/m1/upper/{etc/machine-id,etc/ssh,var/log/journal}
  mv "$LAB/m1/upper" "$1"
)

# signed.sh replaces these four functions.
adapt_lxd_snap() { :; }
adapt_newer_revision() { :; }
prepare_template() { :; }
install_snaps() {
  # Without a store, snapd would wait for one at every installation.
  on m1 sh -ec 'cd /opt/lab
    snap wait system seed.loaded
    snap set system store.access=offline
    snap install --dangerous snapd.snap
    snap install --dangerous core22.snap
    snap install --devmode 502.snap
    snap alias lxd.lxc lxc
    snap refresh --hold lxd
    snap unset system store.access' > /dev/null
}

pack_snaps() { # DIRECTORY
  local work=$LAB/snaps
  # snapd insists on a snap of itself. Because of the low version, it keeps running the files of the Debian package.
  mkdir -p "$work"/snapd/{meta,usr/lib,usr/bin}
  cp -a "$MEMBER_ROOT/usr/lib/snapd" "$work/snapd/usr/lib/"
  cp -a "$MEMBER_ROOT/usr/bin/snap" "$work/snapd/usr/bin/"
  echo VERSION=2.0 > "$work/snapd/usr/lib/snapd/info"
  printf 'name: snapd\nversion: "2.0"\ntype: snapd\n' > "$work/snapd/meta/snap.yaml"
  pack_snap "$work/snapd" "$1/snapd.snap"

  cp -al "$BASE_ROOT" "$work/base"
  rm -rf "$work"/base/{dev/*,var/lib/lxcfs}
  mkdir -p "$work"/base/{meta,snap,media,mnt,usr/src,usr/lib/snapd,var/snap,var/lib/snapd,run/netns}
  ln -s /var/snap/lxd/common/var/lib/lxcfs "$work/base/var/lib/lxcfs"
  printf 'name: core22\nversion: "12"\ntype: base\n' > "$work/base/meta/snap.yaml"
  pack_snap "$work/base" "$1/core22.snap"

  cp -a "$HERE/real/snap" "$work/lxd"
  adapt_lxd_snap "$work/lxd"
  mkdir "$work/lxd/bin"
  cp "$BASE_ROOT/usr/bin/lxd" "$work/lxd/bin/"
  cp -a "$work/lxd" "$work/newer"
  adapt_newer_revision "$work/newer"
  pack_snap "$work/newer" "$1/502.snap"
  /usr/bin/python3 -B "$HERE/older.py" "$BASE_ROOT/usr/bin/lxd" "$work/lxd/bin/lxd" 313 5.0.2 5.0.1
  sed -i 's/^version: .*/version: 5.0.1-9dcf35b/' "$work/lxd/meta/snap.yaml"
  pack_snap "$work/lxd" "$1/501.snap"
}

pack_snap() { mksquashfs "$1" "$2" -quiet -no-progress -all-root -no-xattrs -noI -noD -noF; }
