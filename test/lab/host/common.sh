# Names, paths and checks shared by the parts of lab.sh. Every lab resource is under $LAB or has $TAG in its name.
# shellcheck shell=bash
LAB=${LOCKSTEP_LAB_DIR:-${TMPDIR:-/tmp}/lockstep-lab}
NET=${LOCKSTEP_LAB_NET:-10.77.0}
TAG=${LOCKSTEP_LAB_TAG:-lab}
BRIDGE=lk-$TAG
# The bridge's MAC address is derived from $LAB, so creating the bridge claims the name and records its owner atomically.
BRIDGE_ADDRESS=02$(realpath -m "$LAB" | sha256sum | cut -c1-10 | sed 's/../:&/g')
SSH_PORT=22
PACKAGES='lxd lxd-client openssh-server iproute2 python3 sqlite3 curl sudo procps util-linux rsync openssl'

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
start_of() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d' ' -f20; }
note_process() { echo "$1 $(start_of "$1")" > "$2"; }
live_pid() {
  local pid start
  [ -s "$1" ] && read -r pid start < "$1" && [ -n "$start" ] && [ "$(start_of "$pid")" = "$start" ] && echo "$pid"
}

child_of() { pgrep -P "$1" 2>/dev/null | head -1; }

wait_for() { # SECONDS WHAT COMMAND...
  local end=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" > /dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || fail "timed out waiting for $what"
    sleep 0.05
  done
}

require_host() {
  local tool missing=
  [ "$(id -u)" = 0 ] || fail "requires root to create network, mount and process namespaces (sudo npm run lab ...)"
  [ "$(uname -s)" = Linux ] || fail "requires Linux"
  for tool in /usr/bin/lxd /usr/bin/lxc /usr/sbin/sshd ip unshare nsenter pivot_root /usr/bin/python3 sqlite3 curl sudo pgrep ssh-keygen; do
    command -v "$tool" > /dev/null || missing="$missing $tool"
  done
  [ -z "$missing" ] || fail "not found:$missing. On Debian 12: apt-get install -y --no-install-recommends $PACKAGES"
  case "$(/usr/bin/lxd --version)" in
    5.0.2) ;;
    *) fail "requires LXD 5.0.2 as packaged for Debian, found $(/usr/bin/lxd --version)" ;;
  esac
  [ ${#TAG} -le 8 ] || fail "LOCKSTEP_LAB_TAG must be at most 8 characters long"
}

# Run a command on a member as root, in all of its namespaces, with all host tools in PATH.
on() {
  local member=$1 pid
  shift
  pid=$(init_of "$member") || fail "$member is switched off"
  nsenter -t "$pid" -m -n -p -u -W/root -- /usr/bin/env -i HOME=/root LANG=C.UTF-8 TERM=dumb \
    PATH=/snap/bin:/usr/local/bin:/usr/bin:/opt/host/usr/sbin:/opt/host/usr/bin "$@"
}
