# Stops an LXD that is not ready, without stopping its instances. Such a daemon defers SIGTERM until the cluster's
# versions are consistent and then shuts down, so the step uses SIGKILL:
#
#   1. Stop socket activation, so that neither a client nor the step's own requests can start LXD again.
#   2. Freeze the daemon with SIGSTOP.
#   3. Write `crashed` to the snap's state file. That keeps the snap's stop script from killing LXCFS under running
#      containers.
#   4. Stop the unit.
#   5. Kill the daemon.
#
# The daemon stays frozen until the unit is down. If it exited earlier, its start script would rewrite the state file,
# and a stop script that read the briefly empty file would assume a host shutdown.
#
# A package has no stop script, so it needs neither the freeze nor the state file.
#
# An interrupted attempt can leave two situations: `crashed` in the state file of a live daemon, and a frozen daemon
# with a recorded PID whose unit is down. Any other daemon is killed only if it has just started, reports that it is not
# ready, or refuses the connection.
#
#   leaderless=yes   also kill a daemon that is ready or hung, unless its database responds. Without a leader, LXD cannot
#                    complete a clean shutdown.
. lib/daemon.sh
. lib/processes.sh
. lib/sql.sh
. lib/stopping.sh
. lib/units.sh

# Holds the PID of the daemon that this step has frozen.
FROZEN_PID_FILE="$LOCKSTEP_DIR/standing"
# A starting daemon accepts requests and lets them hang. A daemon that still does so after this many seconds may be
# online but overloaded.
STARTUP_WINDOW_S=30
KILL_WAIT_S=90

define_stop_not_ready() {
  describe service change
  optional leaderless is_one_of yes; leaderless=${value:-no}
}

run_stop_not_ready() {
  read_unit_state || failed reason=systemctl
  case $state in inactive | failed) finish_with_unit_down ;; esac
  ! is_snap || grep -q crashed "$SNAP_DIR/current/commands/daemon.stop" || refused reason=stop-script
  if [ "$state" = active ] && query_readiness; then
    [ "$leaderless" = yes ] || refused reason=serving
    # Any successful answer shows a leader, even one that cannot be parsed.
    if send_sql 'SELECT COUNT(*) FROM nodes' >/dev/null 2>&1; then refused reason=has-leader; fi
  fi
  lxcfs_before=$(print_lxcfs_pid)
  stop_socket_activation || failed reason=sockets
  mkdir -p "$LOCKSTEP_DIR" || failed reason=folder

  deadline=$(($(date +%s) + KILL_WAIT_S)) killed=0 frozen_pid=
  trap 'resume_frozen_daemon; exit 1' HUP INT TERM
  # A crash-looping daemon may exit at any point. The next round then deals with its successor.
  while [ "$state" != inactive ] && [ "$state" != failed ]; do
    if ! is_snap; then stop_package_unit; elif is_safe_to_kill; then freeze_and_kill_daemon; else sleep 0.1; fi
    [ "$state" = inactive ] && break
    read_unit_state || state=unknown
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=still-active "state=$state" "killed=$killed"
  done

  has_no_daemon || failed reason=process
  rm -f "$FROZEN_PID_FILE"
  require_lxcfs_survived "$lxcfs_before"
  finish_done "killed=$killed" "state=$state" "lxcfs=$lxcfs_after"
}

check_stop_not_ready() { verify_stopped daemon-and-sockets; }

# Ends the step if the unit was already down. The only daemon that may be killed then is one that an interrupted attempt
# left frozen.
finish_with_unit_down() {
  if has_no_daemon; then
    stop_socket_activation || failed reason=sockets
    already "state=$state"
  fi
  recorded_pid=$(first_line "$FROZEN_PID_FILE")
  [ "$daemon_pids" = "$recorded_pid " ] && ! query_readiness || refused reason=orphan-daemon
  stop_socket_activation || failed reason=sockets
  kill_and_await_exit "$recorded_pid"
  has_no_daemon || failed reason=process
  rm -f "$FROZEN_PID_FILE"
  finish_done killed=1 "state=$state" "lxcfs=$(print_lxcfs_pid)"
}

# Sets $pid. Fails if there is no daemon, or if the snap's state file shows that it is ending for another reason.
read_running_daemon_pid() {
  read_daemon_pid || return 1
  case $(first_line "$SNAP_STATE_FILE") in '' | crashed) ;; *) return 1 ;; esac
}

# Tests that there is a daemon and that it is not online. Ends the step if the daemon has become ready.
is_safe_to_kill() {
  read_running_daemon_pid || return 1
  [ "$leaderless" = no ] || return 0
  query_readiness
  case $? in 0) refused reason=became-ready "killed=$killed" ;; 1) return 0 ;; esac
  # The daemon did not answer, which is expected only of one that is frozen or starting.
  [ "$pid" = "$(first_line "$FROZEN_PID_FILE")" ] && return 0
  started_at=$(print_daemon_start) && [ $(($(date +%s) - started_at)) -lt "$STARTUP_WINDOW_S" ]
}

# Once systemd is stopping the unit, it starts no further daemon, and an interrupted attempt can simply continue.
stop_package_unit() {
  if [ "$state" = active ] && ! is_safe_to_kill; then sleep 0.1; return; fi
  control_units 'stop --no-block' "$SERVICE_UNIT" || failed reason=systemctl-stop
  if read_daemon_pid; then kill_and_await_exit "$pid"; killed=$((killed + 1)); else sleep 0.1; fi
}

# Kills nothing if the daemon has exited or been replaced before it was frozen.
freeze_and_kill_daemon() {
  read_running_daemon_pid && echo "$pid" >"$FROZEN_PID_FILE" && send_signal STOP "$pid" 2>/dev/null || return 0
  frozen_pid=$pid
  if read_running_daemon_pid && [ "$pid" = "$frozen_pid" ]; then
    echo crashed >"$SNAP_STATE_FILE" || { resume_frozen_daemon; failed reason=state-file; }
    stop_unit_of_frozen_daemon || { resume_frozen_daemon; failed reason=systemctl-stop; }
    kill_and_await_exit "$frozen_pid"
    killed=$((killed + 1))
  else
    resume_frozen_daemon
  fi
  frozen_pid=
}

resume_frozen_daemon() {
  [ -z "$frozen_pid" ] || send_signal CONT "$frozen_pid"
}

# Succeeds once the snap's stop script has read the state file. That is assumed when `systemctl stop` returns, or when
# systemd has moved on to signals, which happens if the daemon is in the unit's control group.
stop_unit_of_frozen_daemon() {
  while :; do
    timeout -k 1 10 systemctl stop "$SERVICE_UNIT"
    case $? in
      0) state=inactive; return 0 ;;
      124 | 125 | 137) ;;
      *) return 1 ;;
    esac
    case $(timeout -k 1 5 systemctl show "$SERVICE_UNIT" --property=SubState) in
      SubState=stop) [ "$(date +%s)" -lt "$deadline" ] || return 1 ;;
      SubState=stop-* | SubState=final-* | SubState=dead | SubState=failed) return 0 ;;
      *) return 1 ;;
    esac
  done
}

# kill_and_await_exit PID: waits for about 5 seconds. The caller checks that the process is gone.
kill_and_await_exit() {
  send_signal KILL "$1"
  polls_left=250
  while [ -e "$PROC/$1" ] && [ "$polls_left" -gt 0 ]; do
    polls_left=$((polls_left - 1))
    sleep 0.02
  done
}
