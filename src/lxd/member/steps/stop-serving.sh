# Stops an online LXD with SIGTERM, without stopping its instances. Socket activation is stopped first, so that neither
# a client nor the step's own requests can start LXD again.
#
# The step may be sent again while the daemon is shutting down. The recorded PID tells the second attempt that SIGTERM
# was already sent.
. lib/daemon.sh
. lib/processes.sh
. lib/stopping.sh
. lib/units.sh

define_stop_serving() {
  describe service change
  required wait is_wait_seconds; wait_s=$value
}

run_stop_serving() {
  read_unit_state || failed reason=systemctl
  case $state in
    inactive | failed)
      has_no_daemon || refused reason=orphan-daemon
      stop_socket_activation || failed reason=sockets
      rm -f "$TERMINATED_PID_FILE"
      already
      ;;
  esac
  lxcfs_before=$(print_lxcfs_pid)
  read_daemon_pid || refused reason=pid "state=$state"
  serving_pid=$pid
  [ "$(first_line "$TERMINATED_PID_FILE")" = "$serving_pid" ] || terminate_ready_daemon
  await_clean_shutdown
  rm -f "$TERMINATED_PID_FILE"
  require_lxcfs_survived "$lxcfs_before"
  finish_done "pid=$serving_pid" "lxcfs=$lxcfs_after"
}

check_stop_serving() { verify_stopped daemon-and-sockets; }

# A daemon that is not ready would defer SIGTERM, so readiness is checked again just before the signal.
terminate_ready_daemon() {
  [ "$state" = active ] && query_readiness || refused reason=not-ready "state=$state"
  stop_socket_activation || failed reason=sockets
  is_ready && read_daemon_pid && [ "$pid" = "$serving_pid" ] || refused reason=not-ready-any-more
  mkdir -p "$LOCKSTEP_DIR" && echo "$serving_pid" >"$TERMINATED_PID_FILE" || failed reason=mark
  if is_snap; then send_signal TERM "$serving_pid"; else control_units 'stop --no-block' "$SERVICE_UNIT"; fi || failed reason=signal
}

await_clean_shutdown() {
  deadline=$(($(date +%s) + wait_s))
  while :; do
    read_unit_state || state=unknown
    # systemd kills a package's daemon that takes too long, which leaves the instances running too.
    case $state in inactive | failed) is_snap || [ -e "$PROC/$serving_pid" ] || return 0 ;; esac
    [ "$state" = failed ] && failed reason=unit-failed
    if [ "$state" = inactive ] && [ "$(first_line "$SNAP_STATE_FILE")" = shutdown ]; then
      [ -e "$PROC/$serving_pid" ] || return 0
    fi
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=still-ending "pid=$serving_pid" "state=$state"
    sleep 0.3
  done
}
