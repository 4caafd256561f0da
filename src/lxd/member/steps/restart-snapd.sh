# Restarts snapd and waits until it responds. LXD and its instances are not affected.
#
# The step records its run and snapd's PID first, so a second attempt does not restart the new snapd.

SNAPD_UNIT=snapd.service
SNAPD_RECORD_FILE="$LOCKSTEP_DIR/snapd-restarted"

define_restart_snapd() {
  describe service change
  required run is_run_id; run_id=$value
  required wait is_wait_seconds; wait_s=$value
}

run_restart_snapd() {
  read_snapd_pid || failed reason=systemctl
  if ! read_old_snapd_pid; then
    old_snapd_pid=$snapd_pid
    mkdir -p "$LOCKSTEP_DIR" && echo "$run_id $old_snapd_pid" >"$SNAPD_RECORD_FILE" || failed reason=mark
  fi
  if ! has_new_snapd; then
    # systemd refuses to start a unit that has reached its start limit.
    timeout -k 1 5 systemctl reset-failed "$SNAPD_UNIT"
    timeout -k 1 10 systemctl restart --no-block "$SNAPD_UNIT" || failed reason=snapd-restart
  fi
  deadline=$(($(date +%s) + wait_s))
  until read_snapd_pid && has_new_snapd && does_snapd_respond; do
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=snapd
    sleep 0.5
  done
  finish_done "pid=$snapd_pid"
}

check_restart_snapd() {
  read_snapd_pid || cannot_tell reason=systemctl
  read_old_snapd_pid && has_new_snapd && does_snapd_respond || not_done
  finish_done "pid=$snapd_pid"
}

# Sets $snapd_pid, which is 0 if snapd is not running.
read_snapd_pid() {
  snapd_pid=$(timeout -k 1 5 systemctl show "$SNAPD_UNIT" --property=MainPID) || return 1
  snapd_pid=${snapd_pid#MainPID=}
  case $snapd_pid in '' | *[!0-9]*) return 1 ;; esac
}

# Sets $old_snapd_pid. Fails if no attempt of this run has recorded one.
read_old_snapd_pid() {
  snapd_record=$(first_line "$SNAPD_RECORD_FILE")
  old_snapd_pid=${snapd_record#"$run_id "}
  [ "$old_snapd_pid" != "$snapd_record" ]
}

has_new_snapd() { [ "$snapd_pid" != 0 ] && [ "$snapd_pid" != "$old_snapd_pid" ]; }

does_snapd_respond() { timeout -k 1 10 snap list lxd >/dev/null 2>&1; }
