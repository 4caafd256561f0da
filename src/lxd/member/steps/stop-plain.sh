# Runs `snap stop lxd` or stops a package's units, which also shuts down the instances.
. lib/daemon.sh
. lib/processes.sh
. lib/stopping.sh

define_stop_plain() {
  describe instances change
  required wait is_wait_seconds; wait_s=$value
}

run_stop_plain() {
  read_unit_state || failed reason=systemctl
  [ "$state" = inactive ] && has_no_daemon && already
  if is_snap; then set -- snap stop lxd; else set -- systemctl stop "$SHUTDOWN_UNIT" "$SOCKET_UNIT" "$SERVICE_UNIT"; fi
  timeout -k 5 "$wait_s" "$@"
  stop_code=$?
  case $stop_code in
    0) ;;
    124 | 125 | 137) waiting reason=snap-stop ;;
    *) failed reason=snap-stop "code=$stop_code" ;;
  esac
  read_unit_state || failed reason=systemctl
  case $state in inactive | failed) ;; *) failed reason=unit "state=$state" ;; esac
  has_no_daemon || failed reason=process
  finish_done
}

check_stop_plain() { verify_stopped daemon; }
