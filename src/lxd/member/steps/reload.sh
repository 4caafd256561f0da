# Replaces the LXD daemon without stopping its instances. `systemctl reload` writes `reload` to the snap's state file
# and sends SIGTERM. When the daemon exits, the snap's start script fails on purpose, and systemd starts it again.
#
# A package's unit is restarted instead. With leader=yes, only the database leader's daemon is replaced.
#
# Without kill=yes, the daemon must be ready, because one that is not defers SIGTERM and exits once it becomes ready.
# With kill=yes, a daemon that has not exited in time gets SIGKILL, which also leaves instances and LXCFS running.
#
# The step records its run and the daemon's PID before the signal, so a second attempt never ends the new daemon.
. lib/daemon.sh
. lib/maintenance.sh
. lib/processes.sh
. lib/stopping.sh

RELOAD_RECORD_FILE="$LOCKSTEP_DIR/reloaded"
# A killed daemon exits at once, unless it is blocked in the kernel.
KILLED_EXIT_WAIT_S=10

define_reload() {
  describe service change
  required run is_run_id; run_id=$value
  required wait is_wait_seconds; wait_s=$value
  optional kill is_one_of yes; may_kill=${value:-no}
  optional leader is_one_of yes; is_leader_only=$value
}

run_reload() {
  if read_reloaded_pid; then
    is_old_daemon_running || already "pid=$old_pid"
  fi
  is_reload_pending || send_reload
  await_old_daemon_exit "$wait_s" && finish_done "pid=$old_pid" killed=0
  # The state file keeps `reload`, so that systemd starts LXD again whenever the daemon does exit.
  [ "$may_kill" = yes ] || waiting reason=still-ending "pid=$old_pid"
  send_signal KILL "$old_pid"
  await_old_daemon_exit "$KILLED_EXIT_WAIT_S" || failed reason=unkillable "pid=$old_pid"
  finish_done "pid=$old_pid" killed=1
}

check_reload() {
  read_reloaded_pid || not_done
  is_old_daemon_running || finish_done "pid=$old_pid"
  is_reload_pending && cannot_tell reason=still-ending "pid=$old_pid"
  not_done "pid=$old_pid"
}

# Sets $old_pid to the daemon that an attempt of this run has recorded. Fails if there was no such attempt.
read_reloaded_pid() {
  reload_record=$(first_line "$RELOAD_RECORD_FILE")
  old_pid=${reload_record#"$run_id "}
  case $old_pid in "$reload_record" | '' | *[!0-9]*) old_pid=; return 1 ;; esac
}

is_old_daemon_running() {
  [ -e "$PROC/$old_pid" ] && is_lxd_binary "$PROC/$old_pid/exe"
}

is_reload_pending() {
  [ -n "$old_pid" ] || return 1
  if is_snap; then [ "$(first_line "$SNAP_STATE_FILE")" = reload ]; else read_unit_state && [ "$state" = deactivating ]; fi
}

# If the PID file were stale, `reload` would stay in the state file, and the host's next shutdown would skip stopping
# the instances. The PID is therefore checked first, and the file is emptied if the reload fails.
send_reload() {
  [ "$may_kill" = no ] || await_next_daemon
  read_unit_state || failed reason=systemctl
  [ "$state" != stalled ] || { restart_stalled_unit; return; }
  [ "$state" = active ] || refused reason=unit "state=$state"
  read_daemon_pid || refused reason=pid
  old_pid=$pid
  [ "$may_kill" = yes ] || query_readiness || refused reason=not-ready
  [ -z "$is_leader_only" ] || require_leader
  mkdir -p "$LOCKSTEP_DIR" && echo "$run_id $old_pid" >"$RELOAD_RECORD_FILE" || failed reason=mark
  is_snap || { control_units 'restart --no-block' "$SERVICE_UNIT" || failed reason=systemctl-reload; return; }
  timeout -k 1 15 systemctl reload "$SERVICE_UNIT" && return 0
  # systemd also reports a failure if the daemon exits before the reload command does.
  await_old_daemon_exit 2 && return 0
  [ "$may_kill" = no ] || return 0
  if is_reload_pending; then : >"$SNAP_STATE_FILE"; fi
  failed reason=systemctl-reload
}

# The daemon has failed since the plan was made. No process has the recorded PID 0, so a second attempt is done at once.
restart_stalled_unit() {
  old_pid=0
  control_units 'restart --no-block' "$SERVICE_UNIT" || failed reason=systemctl-reload
  echo "$run_id 0" >"$RELOAD_RECORD_FILE" || failed reason=mark
}

require_leader() {
  read_own_member && percent_encode_hex "$own_name_hex" && call_lxd_api 10 GET "/1.0/cluster/members/$percent_encoded" ||
    refused reason=no-answer
  select_json_in "$lxd_response" 'metadata/roles/*' | grep -qx database-leader || already
}

# Waits for about 10 seconds while a crash-looping service is between two daemons.
await_next_daemon() {
  polls_left=50
  while [ "$polls_left" -gt 0 ] && read_unit_state; do
    polls_left=$((polls_left - 1))
    case $state in inactive | failed | stalled) return 0 ;; active) read_daemon_pid && return 0 ;; esac
    sleep 0.2
  done
}

# await_old_daemon_exit SECONDS
await_old_daemon_exit() {
  deadline=$(($(date +%s) + $1))
  while is_old_daemon_running; do
    [ "$(date +%s)" -le "$deadline" ] || return 1
    sleep 0.2
  done
}
