# Members of the storage lab: emulated guests with Debian's kernel, OpenZFS, LVM and Btrfs, and spare disks that can fail. This machine
# loads no module and gets no volume group. lab.sh lists the functions that a kind of member defines.
# shellcheck shell=bash
for part in real/debian-root storage/root storage/image emulated/kernel emulated/ssh; do
  # shellcheck source=/dev/null
  . "$HERE/$part.sh"
done
BOOT_SECONDS=300

require_emulator_support() {
  require_tools 'mmdebstrap e2fsprogs xz-utils iproute2 util-linux procps openssh-client' \
    mmdebstrap mke2fs xz ip unshare setpriv flock pgrep ssh ssh-keygen
  [ "$(uname -m)" = x86_64 ] && [ -c /dev/net/tun ] || fail 'emulated members need an x86-64 machine with /dev/net/tun'
}

require_member_support() {
  require_emulator_support
  build_once "$GUEST_ROOT" 'Debian 13 with a kernel, QEMU and the storage tools' build_guest_root
  build_once "$ZFS_MODULE" 'the ZFS module' build_zfs_module
  build_once "$IMAGE" "the guests' disk" build_image
}

make_store() { ln -s "/media/${IMAGE##*/}" "$LAB/image"; }

install_member() {
  local dir=$LAB/$1 tap
  tap=$(port_of "$1")
  mkdir "$dir"
  mkfifo "$dir/power"
  bash "$HERE/emulated/native.sh" "$GUEST_ROOT" "$LAB" "$CACHE" qemu-img create -q -f qcow2 -b /mnt/image/disk.raw -F raw "/mnt/$1/disk.qcow2"
  truncate -s 8G "$dir/spare.raw"
  echo "$(ip_of "$1") $(cut -d' ' -f1,2 "$IMAGE/host.key.pub")" >> "$LAB/known_hosts"
  ip tuntap add "$tap" mode tap
  ip link set "$tap" master "$BRIDGE" up
  setsid bash "$HERE/$KIND/hardware.sh" "$GUEST_ROOT" "$LAB" "$CACHE" "$1" "$tap" "$(ip_of "$1")" \
    < /dev/null > "$dir/hardware.log" 2>&1 9>&- &
  disown
  note_process $! "$dir/hardware.pid"
}

# The cluster has no pool: each test creates those that it needs.
finish_cluster() { prepare_members; }

prepare_members() {
  local member
  for member in $(members); do on "$member" install -D -o ops -m 600 /dev/stdin /home/ops/.ssh/authorized_keys < "$LAB/key.pub"; done
  on m1 sh -ec '$0 config set cluster.offline_threshold=60
    $0 profile set default security.privileged=true boot.host_shutdown_timeout=5
    $0 image import /opt/lab/busybox.tar.gz --alias busybox' "$CLIENT" < /dev/null > /dev/null
}

reset() {
  local member
  for member in $(members); do
    remove_member "$member"
    rm -rf --one-file-system "${LAB:?}/$member"
  done
  start_cluster
}

release_member() { close_connection "$1"; }
