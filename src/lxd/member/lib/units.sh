# Starts and stops the systemd units of the LXD snap.

USER_SOCKET_UNIT=snap.lxd.user-daemon.unix.socket
USER_SERVICE_UNIT=snap.lxd.user-daemon.service

# control_units ACTION UNIT...: runs systemctl once for all units. Exit code 5 means that a unit does not exist in this
# revision of the snap. The action is then repeated for each unit, and missing ones are skipped.
control_units() {
  unit_action=$1
  shift
  # shellcheck disable=SC2086 # The action is a constant that may include an option.
  timeout -k 1 60 systemctl $unit_action "$@"
  case $? in 0) return 0 ;; 5) ;; *) return 1 ;; esac
  for unit in "$@"; do
    # shellcheck disable=SC2086 # As above.
    timeout -k 1 20 systemctl $unit_action "$unit" || [ $? = 5 ] || return 1
  done
}

start_lxd_units() {
  control_units 'start --no-block' "$SOCKET_UNIT" "$USER_SOCKET_UNIT" "$SERVICE_UNIT"
}

# Afterwards, a connection to one of LXD's sockets no longer starts the daemon.
stop_socket_activation() {
  control_units stop "$SOCKET_UNIT" "$USER_SOCKET_UNIT" "$USER_SERVICE_UNIT"
}

# Returns 0 if both sockets are stopped, 1 if one is not, and 2 if systemd does not answer.
query_sockets_stopped() {
  for unit in "$SOCKET_UNIT" "$USER_SOCKET_UNIT"; do
    case $(timeout -k 1 5 systemctl show "$unit" --property=ActiveState) in
      ActiveState=inactive | ActiveState=failed) ;;
      ActiveState=*) return 1 ;;
      *) return 2 ;;
    esac
  done
}
