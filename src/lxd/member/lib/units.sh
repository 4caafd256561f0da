# Starts and stops LXD's systemd units.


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

# shellcheck disable=SC2086 # A unit that the packaging lacks is left out.
start_lxd_units() {
  control_units 'start --no-block' "$SOCKET_UNIT" $USER_SOCKET_UNIT "$SERVICE_UNIT" $SHUTDOWN_UNIT || return 1
  if is_snap && [ -d "$COMMON_DIR/lxd-user" ]; then restore_user_socket_group; fi
}

# systemd creates the snap's socket for unprivileged users with the group root. The snap's activation service would
# correct that, but it also starts the daemon again if a later step stops it. As in the snap, the group need not exist.
restore_user_socket_group() {
  control_units start "$USER_SOCKET_UNIT" || return 0
  user_group=$(awk -F = '$1 == "daemon_user_group" { print $2 }' "$COMMON_DIR/config" 2>/dev/null)
  chgrp -h -- "${user_group:-lxd}" "$COMMON_DIR/lxd-user/unix.socket" 2>/dev/null || true
}

# Afterwards, a connection to one of LXD's sockets no longer starts the daemon.
# A plain stop of the socket would also stop the shutdown unit, which requires it, and so shut down every instance.
# shellcheck disable=SC2086 # The list is split on purpose.
stop_socket_activation() {
  control_units "stop${SHUTDOWN_UNIT:+ --job-mode=ignore-requirements}" "$SOCKET_UNIT" $USER_UNITS
}

# Returns 0 if both sockets are stopped, 1 if one is not, and 2 if systemd does not answer.
query_sockets_stopped() {
  for unit in "$SOCKET_UNIT" $USER_SOCKET_UNIT; do
    case $(timeout -k 1 5 systemctl show "$unit" --property=ActiveState) in
      ActiveState=inactive | ActiveState=failed) ;;
      ActiveState=*) return 1 ;;
      *) return 2 ;;
    esac
  done
}
