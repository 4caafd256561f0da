# Verifies that the new LXD stays up. The step runs before the next member stops, while that member is still online,
# because quorum then depends on this member's vote.
. lib/apt.sh
. lib/readiness.sh
. lib/snapd.sh
. lib/saved-settings.sh
. lib/upgrade-health.sh

# How long the same LXD process must keep responding. A crash-looping daemon gets a new PID sooner than that.
MIN_STABLE_S=6

define_check_upgraded() {
  describe snap read
  required revision is_revision; target_revision=$value
  required wait is_wait_seconds; wait_s=$value
}

# Such a daemon has opened the cluster database and recorded its version, and does nothing more until the others follow.
has_begun_to_wait() {
  daemon_started_at=$(print_daemon_start) || return 1
  timeout -k 1 5 journalctl -u "$SERVICE_UNIT" --since "@$daemon_started_at" -o cat --no-pager -q |
    grep -aq 'level=warning msg="Wait for other cluster '
}

# Sets $readiness_values, unless the daemon waits for the other members. It then serves no requests, so the check ends early.
await_stable_daemon() {
  deadline=$(($(date +%s) + wait_s)) stable_pid='' stable_since=0 readiness_values=''
  while :; do
    now=$(date +%s)
    if ! is_daemon_responding; then
      stable_pid=
    elif [ "$pid" != "$stable_pid" ]; then
      stable_pid=$pid stable_since=$now readiness_values=''
    elif [ $((now - stable_since)) -ge "$MIN_STABLE_S" ]; then
      return
    fi
    if [ -n "$stable_pid" ] && [ -z "$readiness_values" ]; then
      if query_readiness; then
        readiness_values=$(print_readiness_values)
      elif has_begun_to_wait && is_daemon_responding && [ "$pid" = "$stable_pid" ]; then
        return
      fi
    fi
    [ "$now" -lt "$deadline" ] || failed reason=not-steady "state=${state:-unknown}"
    sleep 0.3
  done
}

run_check_upgraded() {
  await_stable_daemon
  if is_snap; then read_snap_state || failed reason=snapd; else are_packages_installed; fi
  is_target_installed || failed reason=revision "revision=$installed_revision"
  load_saved_settings || refused reason=not-prepared
  # shellcheck disable=SC2086 # The values have no spaces and no wildcards.
  finish_done "revision=$installed_revision" $readiness_values
}

# The step changes nothing, so it is sent again if its result was lost.
check_check_upgraded() {
  not_done
}
