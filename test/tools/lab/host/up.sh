# Starts a lab: binaries, bridge, members in parallel, then the cluster. Also powers individual members off and on.
# shellcheck shell=bash

up() {
  local count=${1:-3}
  [[ $count =~ ^[1-7]$ ]] || fail "the number of members must be 1 to 7, not $count"
  require_host
  require_member_support
  refuse_leftovers
  mkdir -p "$LAB/store"
  chmod 755 "$LAB"
  : > "$LAB/members" # marks the directory as a lab for `down`
  echo "$KIND" > "$LAB/kind"
  echo "$PACKAGING" > "$LAB/packaging"
  echo "$SYSTEM" > "$LAB/system"
  trap 'code=$?; explain_failure; down; exit $code' EXIT
  post_guard
  claim_network
  make_store
  ssh-keygen -q -t ed25519 -N '' -C lockstep-lab -f "$LAB/key"
  seq -f 'm%g' "$count" > "$LAB/members"
  start_cluster
  trap - EXIT
}

start_cluster() {
  local member
  for member in $(members); do install_member "$member"; done
  for member in $(members); do wait_for "$BOOT_SECONDS" "$member to boot" boot_seen "$member"; done
  [ -z "${LOCKSTEP_LAB_BARE:-}" ] || return 0
  form_cluster
  finish_cluster
}

explain_failure() {
  local member
  [ -s "$LAB/members" ] || return 0
  echo "lab: startup failed, tearing down. Last log lines of each member:" >&2
  for member in $(members); do
    tail -n 3 "$LAB/$member/hardware.log" "$LAB/$member/journal" >&2 2> /dev/null || true
  done
}

refuse_leftovers() {
  local member
  for member in $(members); do
    live_pid "$LAB/$member/hardware.pid" > /dev/null && fail "a lab is already up in $LAB (take it down first, or choose another LOCKSTEP_LAB_DIR, _NET and _TAG)"
  done
  if [ -e "$LAB/members" ]; then
    echo "lab: cleaning up after an earlier run in $LAB" >&2
    down
  fi
  [ ! -e "$LAB" ] || [ -z "$(ls -A "$LAB")" ] || fail "$LAB is not empty and not a lab: remove it, or choose another LOCKSTEP_LAB_DIR"
}

# Create the bridge without checking first: two labs that start concurrently would both find the name free.
claim_network() {
  local output
  output=$(LC_ALL=C ip link add "$BRIDGE" address "$BRIDGE_ADDRESS" type bridge 2>&1) || case $output in
    *'File exists'*) place_taken "the bridge $BRIDGE exists and belongs to another lab: choose another LOCKSTEP_LAB_TAG, or: ip link del $BRIDGE" ;;
    *) fail "cannot create the bridge $BRIDGE: $output" ;;
  esac
  ip -o -4 addr show | grep -q " $NET\.[0-9]*/" && place_taken "$NET.0/24 is in use on this machine: choose another LOCKSTEP_LAB_NET"
  ip addr add "$NET.254/24" dev "$BRIDGE"
  ip link set "$BRIDGE" up
}

plug_in() {
  local member=$1 pid=$2 port
  port=$(port_of "$member")
  wait_for 60 "the network namespace of $member" own_network "$pid"
  ip link add "$port" type veth peer name eth0 netns "$pid"
  ip link set "$port" master "$BRIDGE" up
  # On a member like Ubuntu, netplan sets the address.
  [ "$SYSTEM" = ubuntu ] || nsenter -t "$pid" -n ip addr add "$(ip_of "$member")/24" dev eth0
  nsenter -t "$pid" -n ip link set eth0 up
}

own_network() { [ "$(readlink "/proc/$1/ns/net")" != "$(readlink /proc/self/ns/net)" ]; }

# Succeeds once the member has booted, and records the host PID of its init (hardware.sh → unshare → init).
boot_seen() {
  local hardware unshare init
  hardware=$(live_pid "$LAB/$1/hardware.pid") && unshare=$(child_of "$hardware") && [ -n "$unshare" ] && init=$(child_of "$unshare") &&
    [ -n "$init" ] && has_booted "$init" "$1" && note_process "$init" "$LAB/$1/init.pid"
}

# Prints the host PID of the member's init, which changes when the member reboots itself.
init_of() { live_pid "$LAB/$1/init.pid" || { boot_seen "$1" && live_pid "$LAB/$1/init.pid"; }; }

power_off() {
  local pid
  pid=$(init_of "$1") || return 0
  kill -KILL "$pid"
  wait_for 60 "$1 to lose power" test ! -e "/proc/$pid"
}

power_on() {
  [ -z "$(init_of "$1")" ] || return 0
  timeout 5 sh -c 'echo on > "$1"' sh "$LAB/$1/power" || fail "cannot power on $1"
  wait_for "$BOOT_SECONDS" "$1 to boot" boot_seen "$1"
}
