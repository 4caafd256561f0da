# Ends a stuck snapd change. The change's last task starts the snap's activation service, which waits for LXD, which in
# turn waits for the other members. `snap abort` alone has no effect, because snapd lets the task finish first. Stopping
# the activation service fails the task, and snapd restores the previous revision. LXD treats that stop as a refresh, so
# instances keep running.
#
# LXD up to 5.21.3 and 6.3 ignores SIGTERM while it waits for other members. The snap's stop script would kill it after
# more than five minutes, and this step kills it after seconds. By then the stop script has classified the stop as a
# refresh, so LXCFS keeps running.
. lib/daemon.sh
. lib/snapd.sh
. lib/stopping.sh

SNAP_ACTIVATE_UNIT=snap.lxd.activate.service
# A daemon that handles SIGTERM exits within this time.
WAITING_DAEMON_GRACE_S=10

# The step ends whichever change is in progress, so it takes no revision.
define_end_change() {
  describe snap change
  required wait is_wait_seconds; wait_s=$value
}

# Unlike is_not_ready, this asks the daemon even if its unit is no longer active.
is_daemon_waiting() {
  query_readiness
  [ $? = 1 ]
}

# Kills the daemon $waiting_pid if its unit has been stopping for the grace period and it is still not ready.
kill_waiting_daemon() {
  if ! read_unit_state || [ "$state" != deactivating ]; then
    stopping_since=
    return
  fi
  now=$(date +%s)
  [ -n "$stopping_since" ] || stopping_since=$now
  [ $((now - stopping_since)) -ge "$WAITING_DAEMON_GRACE_S" ] || return
  if ! read_daemon_pid || [ "$pid" != "$waiting_pid" ]; then
    waiting_pid=
    return
  fi
  is_daemon_waiting && send_signal KILL "$pid" && waiting_pid=
}

run_end_change() {
  read_snap_state || failed reason=snapd
  is_snapd_idle && already "revision=$installed_revision"
  deadline=$(($(date +%s) + wait_s)) is_activation_stopped='' waiting_pid='' stopping_since=''
  while :; do
    [ -z "$waiting_pid" ] || kill_waiting_daemon
    # The service is stopped only once, because snapd starts it again after reverting to the previous revision.
    if [ -z "$is_activation_stopped" ]; then
      if [ -z "$waiting_pid" ] && read_daemon_pid && is_daemon_waiting; then waiting_pid=$pid; fi
      case $(timeout -k 1 5 systemctl show "$SNAP_ACTIVATE_UNIT" --property=ActiveState) in
        ActiveState=activating)
          timeout -k 1 30 systemctl stop "$SNAP_ACTIVATE_UNIT" || failed reason=systemctl-stop
          is_activation_stopped=yes
          ;;
      esac
    fi
    read_snap_state && is_snapd_idle && finish_done "revision=$installed_revision"
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=change-in-progress "change=$change_id"
    sleep 1
  done
}

check_end_change() {
  read_snap_state || cannot_tell reason=snapd
  is_snapd_idle && finish_done "revision=$installed_revision"
  not_done "change=$change_id"
}
