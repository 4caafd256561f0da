# Finds LXD client sessions, such as an open `lxc exec`. snapd refuses to change the snap while there is one.

# Sets $session to `command=SUBCOMMAND pid=PID user=NAME` for the first process that snapd counts as a running app of
# the snap. Like snapd (sandbox/cgroup/scanning.go), it matches the cgroup scope name and skips containers. Only the
# subcommand is reported, because the rest of the command line may contain a password.
#
# Returns 0 if there is a session, 1 if there is none, and 2 if the process table cannot be searched. Exit code 2 from
# grep only means that a process exited during the search.
find_session() {
  session=
  found=$(cd "$PROC" || exit 3; timeout 5 grep -HsE 'snap\.lxd\.[^/]*\.scope' [0-9]*/cgroup)
  [ $? -le 2 ] || return 2
  while IFS= read -r line; do
    case $line in '' | *:/lxc.payload* | *:/machine.slice* | *:/docker*) continue ;; esac
    session_pid=${line%%/*} session_client='' session_command=''
    set -f
    # shellcheck disable=SC2013 # The command line is split into words on purpose.
    for word in $(tr '\0' ' ' <"$PROC/$session_pid/cmdline"); do
      if [ -n "$session_client" ]; then
        session_command=$word
        break
      fi
      case ${word##*/} in lxc | lxd) session_client=$word ;; esac
    done
    set +f
    case $session_command in '' | *[!a-z-]*) session_command=unknown ;; esac
    session="command=$session_command pid=$session_pid user=$(stat -c %U "$PROC/$session_pid" || echo unknown)"
    return 0
  done <<END
$found
END
  return 1
}
