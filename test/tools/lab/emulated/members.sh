# Two members are emulated guests with Debian's own kernel, and so have AppArmor, RBD, OVN and virtual machines. The third has the same
# files but runs natively, because a guest needs a core for itself. Each runs a Ceph monitor, an OSD and OVN's databases. lab.sh lists the
# functions that a kind of member defines.
# shellcheck shell=bash
for part in real/debian-root real/machine emulated/root emulated/image emulated/cluster emulated/kernel emulated/ssh; do
  # shellcheck source=/dev/null
  . "$HERE/$part.sh"
done
BOOT_SECONDS=600
NATIVE=m1 GUESTS=(m2 m3)
NATIVE_LAYERS=$IMAGE/layer:$GUEST_ROOT
SNAPSHOT=$(cache_of "guest-$PACKAGING" "${IMAGE_SOURCES[@]}" "$HERE"/emulated/{hardware,cluster}.sh)

require_member_support() {
  require_tools 'mmdebstrap e2fsprogs xz-utils iproute2 util-linux python3 procps openssh-client' \
    mmdebstrap mke2fs xz ip unshare flock /usr/bin/python3 pgrep ssh ssh-keygen
  [ "$(uname -m)" = x86_64 ] && [ -c /dev/net/tun ] || fail 'emulated members need an x86-64 machine with /dev/net/tun'
  build_once "$GUEST_ROOT" 'Debian 13 with a kernel, QEMU, Ceph and OVN' build_guest_root
}

make_store() { :; }

run_native() { bash "$HERE/emulated/native.sh" "$GUEST_ROOT" "$LAB" "$CACHE" "$@"; }

# Resumes the saved cluster. The first start boots the guests, creates the instances and saves the result.
start_cluster() {
  local member
  [ "$NET $(members | wc -l)" = '10.77.0 3' ] || fail 'the saved guests are three members on LOCKSTEP_LAB_NET=10.77.0'
  build_once "$IMAGE" "the guests' disk" build_image
  ln -sfn "/media/${IMAGE##*/}" "$LAB/image"
  cp "$IMAGE/known_hosts" "$LAB/"
  build_once "$SNAPSHOT" "a running cluster of $PACKAGING" build_snapshot
  mkdir "$LAB/$NATIVE"
  cp -a "$SNAPSHOT/$NATIVE" "$LAB/$NATIVE/upper"
  start_members "$SNAPSHOT"
  for member in $(members); do install_member "$member" & done
  wait_jobs
  # This spares the native daemon, which has started before Ceph, the minute until it tries its pool again.
  (wait_for 300 'Ceph to be healthy' is_ceph_clean) || fail "$(run_native timeout 30 ceph status 2>&1)"
  on "$NATIVE" systemctl restart "$PACKAGING"
  await_cluster
  # After a restart, a daemon is listed as online before it has its event connections, which forwarded requests need.
  for member in $(members); do wait_for 300 "$member to forward requests" can_forward "$member"; done
  wait_for 180 "Ceph's monitor to keep its manager" has_outlived_beacon_grace
}

# The leading monitor drops the manager every few seconds while its host has been up for less than mon_mgr_beacon_grace.
has_outlived_beacon_grace() { [ "$(on "$NATIVE" cut -d. -f1 /proc/uptime)" -gt 125 ]; }

can_forward() {
  local target
  for target in $(members); do on "$1" "$CLIENT" query "/1.0?target=$target" || return; done
}

install_member() {
  on "$1" install -D -o ops -m 600 /dev/stdin /home/ops/.ssh/authorized_keys < "$LAB/key.pub"
  [ "$1" = "$NATIVE" ] || on "$1" install /dev/stdin /usr/local/bin/ceph < "$HERE/emulated/ceph-client.sh"
}

build_snapshot() { # DIRECTORY
  local member
  mkdir "$1"
  prepare_native_member
  start_members ''
  await_cluster
  create_instances
  # All guests stop before any is saved, so that their connections to each other survive.
  for member in "${GUESTS[@]}"; do qmp "$member" stop > /dev/null; done
  # The native member will boot as after a power failure.
  power_off "$NATIVE"
  cp -a "$LAB/$NATIVE/upper" "$1/$NATIVE"
  for member in "${GUESTS[@]}"; do
    qmp "$member" migrate-set-parameters '{"max-bandwidth": 10000000000}' > /dev/null
    qmp "$member" migrate "{\"uri\": \"file:/media/${1##*/}/$member.memory\"}" > /dev/null
    wait_for 120 "the memory of $member to be saved" is_saved "$member"
    cp "$LAB/$member/disk.qcow2" "$1/$member.qcow2"
  done
  stop_members
}

qmp() { /usr/bin/python3 -I "$HERE/emulated/qmp.py" "$LAB/$1/qmp" "${@:2}"; } # MEMBER COMMAND [ARGUMENTS]
is_saved() { qmp "$1" query-migrate | grep -q '"status": "completed"'; }
is_loaded() { qmp "$1" query-status | grep -q '"status": "paused"'; }

start_members() { # SNAPSHOT, or nothing to boot the guests
  local member
  start_machine "$NATIVE" "$NATIVE_LAYERS" "$(sed -n 's/^Cpus_allowed_list:\s*//p' /proc/self/status)"
  # The parent of the uplink network.
  nsenter -t "$(live_pid "$LAB/$NATIVE/hardware.pid")" -n ip link add br-up up type veth peer name eth1
  for member in "${GUESTS[@]}"; do start_guest "$member" "${1:+/media/${1##*/}/$member}"; done
  if [ -n "$1" ]; then
    for member in "${GUESTS[@]}"; do wait_for 120 "the memory of $member to be loaded" is_loaded "$member"; done
    for member in "${GUESTS[@]}"; do qmp "$member" cont > /dev/null; done
  fi
  for member in $(members); do wait_for "$BOOT_SECONDS" "$member to boot" boot_seen "$member"; done
  # A guest's clock stands still while it is saved.
  for member in "${GUESTS[@]}"; do on "$member" date -s "@$(date +%s.%N)" > /dev/null & done
  wait_jobs
  start_native_servers
}

start_guest() { # MEMBER [SAVED-FILES]
  local dir=$LAB/$1 tap backing=(-b "/media/${IMAGE##*/}/disk.raw" -F raw)
  [ -z "$2" ] || backing=(-b "$2.qcow2" -F qcow2)
  mkdir "$dir"
  mkfifo "$dir/power"
  run_native qemu-img create -q -f qcow2 "${backing[@]}" "/mnt/$1/disk.qcow2"
  for tap in "$(port_of "$1")"{,u}; do
    ip tuntap add "$tap" mode tap
    ip link set "$tap" master "$BRIDGE" up
  done
  setsid bash "$HERE/emulated/hardware.sh" "$GUEST_ROOT" "$LAB" "$CACHE" "$1" "$(port_of "$1")" "${2:+$2.memory}" \
    < /dev/null > "$dir/hardware.log" 2>&1 9>&- &
  disown
  note_process $! "$dir/hardware.pid"
}

# Ceph's manager and ovn-northd keep no state, and no gate asks about them.
start_native_servers() {
  cp "$HERE/emulated/ceph-relay.py" "$LAB/"
  setsid bash "$HERE/emulated/native.sh" "$GUEST_ROOT" "$LAB" "$CACHE" sh -c "ceph-mgr -f -i lab & python3 /mnt/ceph-relay.py $NET.254 &
    exec ovn-northd -vconsole:warn --ovnnb-db=$(ovn_remote 6641) --ovnsb-db=$(ovn_remote 6642)" < /dev/null > "$LAB/servers.log" 2>&1 9>&- &
  disown
  note_process $! "$LAB/servers.pid"
}

stop_members() {
  local member
  for member in $(members); do
    remove_member "$member"
    rm -rf --one-file-system "${LAB:?}/$member"
  done
}

reset() {
  stop_members
  start_cluster
}

release_member() {
  local pid
  close_connection "$1"
  release_cgroup "$1"
  ! owns_bridge || ip link del "$(port_of "$1")u" 2> /dev/null || true
  for pid in $(live_pid "$LAB/servers.pid"); do kill -KILL "$pid"; done
}
