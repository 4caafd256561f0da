# Finds the host's own processes and, among them, the LXD daemon. A container may run a nested LXD whose processes look
# identical from the host and differ only in their PID namespace.

# Sets $own_cmdlines to the PID/cmdline path, relative to $PROC, of each process in this PID namespace. A process
# without a namespace entry is included.
list_own_processes() {
  own_cmdlines=
  for entry in "$PROC"/[0-9]*; do
    # shellcheck disable=SC3013 # dash and BusyBox have -ef, and POSIX has since 2024.
    if [ "$entry/ns/pid" -ef "$PROC/self/ns/pid" ] || [ ! -e "$entry/ns/pid" ]; then
      own_cmdlines="$own_cmdlines ${entry##*/}/cmdline"
    fi
  done
}

# is_lxd_binary LINK: tests whether the link points to the daemon's binary, also a replaced or removed one.
is_lxd_binary() {
  if ! is_snap; then
    case $(readlink "$1") in "$DAEMON_BINARY" | "$DAEMON_BINARY (deleted)") return 0 ;; *) return 1 ;; esac
  fi
  for binary in "$SNAP_DIR"/*/sbin/lxd "$SNAP_DIR"/*/bin/lxd "$COMMON_DIR/lxd.debug"; do
    # shellcheck disable=SC3013
    [ "$1" -ef "$binary" ] && return 0
  done
  case $(readlink "$1") in
    */lxd/*/sbin/lxd | */lxd/*/bin/lxd | */lxd/*/sbin/lxd' (deleted)' | */lxd/*/bin/lxd' (deleted)') return 0 ;;
  esac
  return 1
}

# Prints the PID of each LXD daemon, followed by a space. Children of the daemon run the same binary, so the --logfile
# argument identifies it. Fails if the process table cannot be searched. Exit code 2 from grep only means that a process
# exited during the search.
print_daemon_pids() {
  # A package's daemon may log to syslog instead.
  if is_snap; then daemon_argument='^--logfile(=|$)'; else daemon_argument='^--group$'; fi
  list_own_processes
  # shellcheck disable=SC2086 # The list is split on purpose.
  found=$(cd "$PROC" || exit 3; timeout 5 grep -lsazE "$daemon_argument" $own_cmdlines)
  [ $? -le 2 ] || return 1
  for entry in $found; do
    if is_lxd_binary "$PROC/${entry%/cmdline}/exe"; then printf '%s ' "${entry%/cmdline}"; fi
  done
}

# Tests that no daemon is running, and sets $daemon_pids.
has_no_daemon() {
  daemon_pids=$(print_daemon_pids) || failed reason=processes
  [ -z "$daemon_pids" ]
}
