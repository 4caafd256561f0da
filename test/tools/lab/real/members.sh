# Members with the real systemd, sshd, sudo and snapd, and one running container each. lab.sh lists the functions that a kind of member
# defines. The packaging is in snap.sh, signed.sh, deb.sh, incus-next.sh or zabbly.sh, which define `prepare_layers`, LAYERS and REVISIONS.
# shellcheck shell=bash
# shellcheck source=/dev/null
. "$HERE/real/debian-root.sh"
MEMBER_ROOT=$(cache_of snapd-root "$HERE/real/debian-root.sh")
# A packaging may run a service on the lab's bridge, and name it in the members' /etc/hosts.
start_services() { :; }
list_service_hosts() { :; }
# shellcheck source=/dev/null
case $PACKAGING in
  snap | signed | zabbly | incus-next) . "$HERE/real/$PACKAGING.sh" ;;
  *) . "$HERE/real/deb.sh" ;;
esac
# A system other than plain Debian adds a layer, an archive on the mirror, and files of each member.
prepare_system() { :; }
start_system() { :; }
configure_system() { :; }
# shellcheck source=/dev/null
[ "$SYSTEM" = debian ] || . "$HERE/real/$SYSTEM.sh"
# shellcheck source=/dev/null
. "$HERE/real/spare-packages.sh"
# shellcheck source=/dev/null
. "$HERE/real/machine.sh"

MEMBER_PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/snap/bin

require_member_support() {
  local missing=
  require_tools 'mmdebstrap squashfs-tools iproute2 util-linux python3 procps openssh-client' \
    mmdebstrap mksquashfs ip unshare nsenter pivot_root setpriv taskset flock /usr/bin/python3 pgrep ssh-keygen
  has_file_system overlay || missing="$missing, overlayfs"
  has_file_system squashfs || missing="$missing, squashfs"
  [ -c /dev/loop-control ] || missing="$missing, loop devices"
  [ -c /dev/fuse ] || missing="$missing, FUSE"
  [ -e /proc/self/ns/time ] || missing="$missing, time namespaces"
  [ -w "$CGROUPS/cgroup.procs" ] || missing="$missing, a writable cgroup v2 hierarchy"
  [ -z "$missing" ] || fail "real members need these kernel features: ${missing#, }. Stand-in members run without them."
  prepare_layers
  prepare_system
  build_once "$SPARE_LAYER" 'a directory of spare packages' download_spare_packages
}

has_file_system() { grep -qw "$1" /proc/filesystems || modprobe -q "$1" 2> /dev/null; }

make_store() {
  (cd "$LAB/store" && mkdir "${REVISIONS[@]}")
  start_services
  start_system
}

# Some kernels number mount namespaces per CPU, and snap-confine then fails at random. A member therefore stays on one CPU.
# The subnet shifts the choice, so that concurrent labs do not all put m1 and m3 on the same one.
cpu_of() {
  /usr/bin/python3 -Ic 'import os, sys; cpus = sorted(os.sched_getaffinity(0)); print(cpus[int(sys.argv[1]) % len(cpus)])' $((${1#m} + ${NET##*.}))
}

install_member() {
  local member=$1 upper=$LAB/$1/upper key=$LAB/$1/upper/etc/ssh/ssh_host_ed25519_key
  mkdir -p "$upper/etc/ssh"
  echo "$member" > "$upper/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$member" > "$upper/etc/hosts"
  list_service_hosts >> "$upper/etc/hosts"
  # The key outlives a reset, as known_hosts does.
  if [ ! -e "$LAB/$member.key" ]; then
    ssh-keygen -q -t ed25519 -N '' -C "$member" -f "$LAB/$member.key"
    echo "$(ip_of "$member") $(cut -d' ' -f1,2 "$LAB/$member.key.pub")" >> "$LAB/known_hosts"
  fi
  cp -p "$LAB/$member.key" "$key"
  cp -p "$LAB/$member.key.pub" "$key.pub"
  install -d -o 1000 -g 1000 "$upper/home/ops" "$upper/home/ops/.ssh"
  install -o 1000 -g 1000 -m 600 "$LAB/key.pub" "$upper/home/ops/.ssh/authorized_keys"
  [ "$PACKAGING" != lxd ] || [ -z "${LOCKSTEP_LAB_LXD:-}" ] || install_build "$LOCKSTEP_LAB_LXD" "$upper"
  configure_system "$member" "$upper"
  start_machine "$member" "$SPARE_LAYER:$LAYERS" "$(cpu_of "$member")"
}

# Puts another build of LXD in the place of Debian's, and makes dpkg report its version. It is linked against Debian 13's libraries, or
# has its own in lib/.
install_build() { # DIRECTORY UPPER_LAYER
  [ -f "$1/lxd" ] && [ -f "$1/lxc" ] && [ -f "$1/version" ] || fail "$1 is not a build: it needs the files lxd, lxc and version"
  install -D -t "$2/usr/bin" "$1/lxd" "$1/lxc"
  [ ! -d "$1/lib" ] || install -D -t "$2/usr/lib/$(uname -m)-linux-gnu" "$1"/lib/*
  mkdir -p "$2/var/lib/dpkg"
  # apt installs nothing while the daemon depends on another version of the client.
  sed -E "/^Package: lxd(-client)?$/,/^$/ s/(^Version: |lxd-client \(= )[^)]*/\1$(cat "$1/version")-1/" \
    "$CONTAINER_LAYER/var/lib/dpkg/status" > "$2/var/lib/dpkg/status"
}

# systemd creates this link when it has started the unit.
has_booted() { [ -L "/proc/$1/root/run/systemd/units/invocation:systemd-user-sessions.service" ]; }

finish_cluster() {
  local member
  for member in $(members); do on m1 "$CLIENT" storage create local dir --target "$member" > /dev/null; done
  on m1 sh -ec '$0 storage create local dir
    printf "config: {security.privileged: true, boot.host_shutdown_timeout: 5}\ndevices: {root: {type: disk, path: /, pool: local}}" |
      $0 profile edit default
    $0 image import /opt/lab/busybox.tar.gz --alias busybox' "$CLIENT" > /dev/null
  for member in $(members); do on "$member" "$CLIENT" launch busybox "c${member#m}" --target "$member" < /dev/null > /dev/null & done
  wait_jobs
}

# A new cluster costs little more than booting a saved one.
reset() {
  local member
  for member in $(members); do
    remove_member "$member"
    rm -rf --one-file-system "${LAB:?}/$member"
  done
  start_system
  start_cluster
}

release_member() { release_cgroup "$1"; }

# Runs a command on a member as root. snap-confine requires that the command is in one of the member's cgroups.
on() {
  local member=$1 pid
  shift
  pid=$(init_of "$member") || fail "$member is switched off"
  (
    echo "$BASHPID" > "$(cgroup_of "$member")/root/init.scope/cgroup.procs"
    exec taskset -c "$(cat "$LAB/$member/cpu")" nsenter -t "$pid" -m -n -p -u -i -C -T -W/root -- \
      /usr/bin/env -i HOME=/root LANG=C.UTF-8 TERM=dumb PATH="$MEMBER_PATH" "$@"
  )
}

in_hardware() {
  local member=$1 pid
  if init_of "$member" > /dev/null; then
    on "$@"
    return
  fi
  pid=$(live_pid "$LAB/$member/hardware.pid") || fail "hardware.sh is not running for $member"
  shift
  nsenter -t "$pid" -m -u -- chroot "$LAB/$member/root" /usr/bin/env -i PATH="$MEMBER_PATH" "$@"
}
