# A lab must not outlive the test that started it, even after Ctrl-C or SIGKILL. A guard process in a separate session waits for the
# owner to exit and then tears the lab down. A manually started lab has no owner and no guard.
# shellcheck shell=bash

# Called by `up` before it creates anything that needs teardown.
post_guard() {
  [ -n "${LOCKSTEP_LAB_OWNER:-}" ] || return 0
  note_process "$LOCKSTEP_LAB_OWNER" "$LAB/owner.pid"
  note_process $$ "$LAB/up.pid"
  # Use a subshell so that the guard is not a job of this shell, which waits for its jobs.
  (setsid bash "$HERE/lab.sh" guard < /dev/null > "$LAB/guard.log" 2>&1 &)
  # Wait for the PID file so that an immediate `down` can find the guard.
  wait_for 60 "the guard" test -s "$LAB/guard.pid"
}

guard() {
  note_process $$ "$LAB/guard.pid"
  # Also wait for `up` to finish: a concurrent teardown would miss resources that `up` creates later.
  while live_pid "$LAB/owner.pid" > /dev/null || live_pid "$LAB/up.pid" > /dev/null; do
    [ -e "$LAB/members" ] || exit 0
    sleep 0.5
  done
  [ -e "$LAB/members" ] || exit 0
  rm -f "$LAB/guard.pid"
  down
  sweep_data
}

dismiss_guard() {
  local pid
  for pid in $(live_pid "$LAB/guard.pid"); do kill "$pid" 2> /dev/null || true; done
}

# Removes Lockstep data directories (lockstep-lab-data-PID-RANDOM) whose test has exited, unmounting any file systems inside first.
sweep_data() {
  local dir pid mountpoint
  for dir in "${TMPDIR:-/tmp}"/lockstep-lab-data-*-*; do
    pid=${dir##*/lockstep-lab-data-}
    pid=${pid%%-*}
    case $pid in '' | *[!0-9]*) continue ;; esac
    [ -d "$dir" ] && [ ! -e "/proc/$pid" ] || continue
    for mountpoint in $(cut -d' ' -f2 /proc/self/mounts | grep "^$dir/" | sort -r); do umount "$mountpoint" || true; done
    rm -rf --one-file-system "$dir"
  done
}
