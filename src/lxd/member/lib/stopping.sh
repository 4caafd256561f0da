# Shared by the steps that stop LXD: signals, the LXCFS check and the postcondition check.
. lib/daemon.sh
. lib/processes.sh
. lib/units.sh

# The snap's stop script reads this file to tell why LXD is stopping.
SNAP_STATE_FILE="$COMMON_DIR/state"
# Holds the PID of a daemon that was sent SIGTERM and has not been seen to exit.
TERMINATED_PID_FILE="$LOCKSTEP_DIR/terminated"

# send_signal NAME PID: a simulated member has a fake `kill` in PATH, which the shell's builtin would bypass.
send_signal() {
  if [ -n "$ROOT" ]; then env kill -s "$1" "$2"; else kill -s "$1" "$2"; fi
}

# require_lxcfs_survived PID_BEFORE: the snap's stop script kills the newest LXCFS if it assumes a host shutdown. Any
# LXCFS will do, since each start of LXD may launch a new one. Sets $lxcfs_after.
require_lxcfs_survived() {
  lxcfs_after=$(print_lxcfs_pid)
  [ "$1" = none ] || [ "$lxcfs_after" != none ] || failed reason=lxcfs "before=$1" "after=$lxcfs_after"
}

# verify_stopped daemon|daemon-and-sockets: the postcondition check. With `daemon-and-sockets`, a member whose daemon is
# down is not done while a client could still start it. The outcome is unknown while a signaled daemon is still running.
verify_stopped() {
  read_unit_state || cannot_tell reason=systemctl
  daemon_pids=$(print_daemon_pids) || cannot_tell reason=processes
  case $state in
    inactive | failed)
      if [ "$1" = daemon-and-sockets ]; then
        query_sockets_stopped
        case $? in 0) ;; 1) not_done reason=sockets ;; *) cannot_tell reason=systemctl ;; esac
      fi
      [ -z "$daemon_pids" ] && finish_done "state=$state"
      ;;
  esac
  terminated_pid=$(first_line "$TERMINATED_PID_FILE")
  [ -n "$terminated_pid" ] && [ -e "$PROC/$terminated_pid" ] && cannot_tell reason=still-ending "state=$state"
  [ "$state" = deactivating ] && cannot_tell reason=still-ending "state=$state"
  not_done "state=$state"
}
