# Tears down a lab: kills its processes by PID and removes its network links and directory. Idempotent.
# shellcheck shell=bash

down() {
  local member
  dismiss_guard
  stop_store
  stop_mirror
  for member in $(members); do remove_member "$member"; done
  ! owns_bridge || ip link del "$BRIDGE" 2> /dev/null || true
  rm -rf --one-file-system "$LAB"
}

stop_store() {
  local pid
  for pid in $(live_pid "$LAB/store.pid"); do kill -KILL "$pid"; done
}

remove_member() {
  local pid
  for pid in $(live_pid "$LAB/$1/hardware.pid"); do
    kill -STOP "$pid" # so that it does not boot the member again
    end_member "$pid"
  done
  for pid in $(live_pid "$LAB/$1/init.pid"); do kill -KILL "$pid"; done # only still running if hardware.sh was killed manually
  # Delete the link explicitly: the kernel can take up to a minute to free the links of a dead namespace.
  ! owns_bridge || ip link del "$(port_of "$1")" 2> /dev/null || true
  release_member "$1"
}

end_member() {
  local hardware=$1 unshare init='' pid
  unshare=$(child_of "$hardware") # empty if the member is powered off
  [ -z "$unshare" ] || init=$(child_of "$unshare")
  for pid in $init $unshare $hardware; do kill -KILL "$pid" 2> /dev/null || true; done
  for pid in $init $unshare $hardware; do wait_for 60 "process $pid to end" gone "$pid"; done
}

gone() { [ ! -e "/proc/$1" ] || grep -q '^State:[[:space:]]*Z' "/proc/$1/status"; }
