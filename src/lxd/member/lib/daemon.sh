# The state of the LXD daemon: its systemd unit, its process and its readiness.
. lib/processes.sh

# The seconds that are added to a request's limit. Only read-only commands raise it (probe/load.sh).
extra_s=0

# Sets $state to the ActiveState of LXD's service. Fails if systemd does not answer.
read_unit_state() {
  is_snap || { read_package_unit_state; return; }
  properties=$(timeout -k 1 5 systemctl show "$SERVICE_UNIT" --property=ActiveState) || return 1
  state=
  while IFS='=' read -r key value; do [ "$key" = ActiveState ] && state=$value; done <<END
$properties
END
  [ -n "$state" ]
}

# A package's unit is activating until the daemon is ready, which counts as active. If the daemon exits before that,
# the unit stays so for ten minutes and then starts it again. That state is `stalled`.
read_package_unit_state() {
  properties=$(timeout -k 1 5 systemctl show "$SERVICE_UNIT" --property=ActiveState,SubState,MainPID) || return 1
  state=${properties#*ActiveState=}
  state=${state%%[!a-z]*}
  case $properties in *SubState=start-post*) case $properties in *MainPID=0*) state=stalled ;; *) state=active ;; esac ;; esac
  [ -n "$state" ]
}

# Call it after read_unit_state. During an upgrade a stalled unit is restarted within a second, so it looks twice.
has_start_failed() {
  [ "$state" != stalled ] || { sleep 3 && read_unit_state; }
  [ "$state" = stalled ] || [ "$state" = failed ]
}

# print_unit_property UNIT PROPERTY
print_unit_property() { TZ=UTC timeout -k 1 5 systemctl show --value --property="$2" "$1"; }

# Prints when the newest daemon was started, in Unix seconds.
print_daemon_start() {
  is_snap && { stat -c %Y "$COMMON_DIR/lxd.pid"; return; }
  start_text=$(print_unit_property "$SERVICE_UNIT" ExecMainStartTimestamp) && [ -n "$start_text" ] && date -d "$start_text" +%s
}

# Sets $pid from the snap's PID file, or from systemd. Fails unless that process is a running LXD.
read_daemon_pid() {
  if is_snap; then pid=$(first_line "$COMMON_DIR/lxd.pid"); else pid=$(print_unit_property "$SERVICE_UNIT" MainPID); fi
  case $pid in '' | *[!0-9]*) pid=; return 1 ;; esac
  [ -e "$PROC/$pid" ] && is_lxd_binary "$PROC/$pid/exe"
}

# Prints the PID of LXCFS, or `none`.
print_lxcfs_pid() {
  if is_snap; then pid=$(first_line "$COMMON_DIR/lxcfs.pid"); else pid=$(print_unit_property "$LXCFS_UNIT" MainPID); fi
  case $pid in '' | *[!0-9]*) echo none; return 0 ;; esac
  if [ -e "$PROC/$pid" ]; then echo "$pid"; else echo none; fi
}

# Returns 0 if LXD is ready, 1 if it is known not to be, and 2 if unknown. A timeout counts as unknown, because an
# online but overloaded LXD also times out. Connecting to the socket starts a stopped LXD, so check the unit first.
query_readiness() {
  if command -v curl >/dev/null; then
    answer=$(timeout -k 1 3 curl -q -s -o /dev/null -m $((2 + extra_s)) -w '%{http_code}' \
      --unix-socket "$LXD_SOCKET" http://lxd/internal/ready)
    case $?:$answer in 0:200) return 0 ;; 0:503 | 52:* | 55:* | 56:*) return 1 ;; 7:*) ;; *) return 2 ;; esac
    [ -e "$LXD_SOCKET" ] || return 1
  fi
  # The client also confirms a refused connection, because AppArmor can deny curl the socket.
  run_admin 5 waitready --timeout $((1 + extra_s)) >/dev/null 2>&1
  case $? in 0) return 0 ;; 1) return 1 ;; esac
  return 2
}

is_ready() { read_unit_state && [ "$state" = active ] && query_readiness; }

# This is not the negation of is_ready: both fail if the state is unknown.
is_not_ready() {
  read_unit_state || return 1
  [ "$state" = active ] || return 0
  query_readiness
  [ $? = 1 ]
}
