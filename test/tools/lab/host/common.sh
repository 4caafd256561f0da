# Names, paths and checks shared by the parts of lab.sh. Every lab resource is under $LAB or has $TAG in its name.
# shellcheck shell=bash
LAB=${LOCKSTEP_LAB_DIR:-${TMPDIR:-/tmp}/lockstep-lab}
NET=${LOCKSTEP_LAB_NET:-10.77.0}
TAG=${LOCKSTEP_LAB_TAG:-lab}
BRIDGE=lk-$TAG
# The bridge's MAC address is derived from $LAB, so creating the bridge claims the name and records its owner atomically.
BRIDGE_ADDRESS=02$(realpath -m "$LAB" | sha256sum | cut -c1-10 | sed 's/../:&/g')
SSH_PORT=22
BOOT_SECONDS=60
# A running lab keeps the kind of members that it was started with.
KIND=$(cat "$LAB/kind" 2> /dev/null || echo "${LOCKSTEP_LAB_KIND:-stand-in}")
PACKAGING=$(cat "$LAB/packaging" 2> /dev/null || echo "${LOCKSTEP_LAB_PACKAGING:-snap}")
SYSTEM=$(cat "$LAB/system" 2> /dev/null || echo "${LOCKSTEP_LAB_SYSTEM:-debian}")
case $PACKAGING in incus* | zabbly) CLIENT=incus ADMIN=(incus admin) ;; *) CLIENT=lxc ADMIN=(lxd) ;; esac

fail() {
  echo "lab: $*" >&2
  exit 1
}

# Exits with EX_TEMPFAIL: a retry with another tag or subnet may succeed.
place_taken() {
  echo "lab: $*" >&2
  exit 75
}

owns_bridge() { ip -o link show "$BRIDGE" 2> /dev/null | grep -q "link/ether $BRIDGE_ADDRESS "; }
members() { cat "$LAB/members" 2>/dev/null || true; }
ip_of() { echo "$NET.${1#m}"; }
port_of() { echo "$BRIDGE-$1"; }

# PIDs can be reused, so a PID file also records the process start time, and both must match.
# Every command on a member checks this, so it starts no process. `read_start` sets `started`.
read_start() {
  local stat fields
  read -r stat 2> /dev/null < "/proc/$1/stat" && read -ra fields <<< "${stat##*) }" && started=${fields[19]}
}

note_process() {
  local started=
  read_start "$1" || true
  echo "$1 $started" > "$2"
}

live_pid() {
  local pid noted started
  [ -s "$1" ] && read -r pid noted < "$1" && read_start "$pid" && [ "$started" = "$noted" ] && echo "$pid"
}

child_of() { pgrep -P "$1" 2>/dev/null | head -1; }

wait_for() { # SECONDS WHAT COMMAND...
  local end=$((SECONDS + $1)) what=$2 delay=0.05
  shift 2
  until "$@" > /dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || fail "timed out waiting for $what"
    sleep "$delay"
    delay=0.25
  done
}

require_host() {
  [ "$(id -u)" = 0 ] || fail "requires root to create network, mount and process namespaces (sudo npm run lab ...)"
  [ "$(uname -s)" = Linux ] || fail "requires Linux"
  [ ${#TAG} -le 8 ] || fail "LOCKSTEP_LAB_TAG must be at most 8 characters long"
}

require_tools() { # DEBIAN_PACKAGES TOOL...
  local packages=$1 tool missing=
  shift
  for tool; do command -v "$tool" > /dev/null || missing="$missing $tool"; done
  [ -z "$missing" ] || fail "not found:$missing. On Debian 12: apt-get install -y --no-install-recommends $packages"
}

# Waits for this shell's background jobs, except the long-running hardware.sh processes.
wait_jobs() {
  local pid failed=0
  for pid in $(jobs -p); do
    [ -e "/proc/$pid" ] && grep -qs hardware.sh "/proc/$pid/cmdline" && continue
    wait "$pid" || failed=1
  done
  return $failed
}
