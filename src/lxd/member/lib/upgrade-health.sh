# Checks on a member whose LXD is being replaced: whether the daemon responds.
. lib/daemon.sh

# Tests that LXD is running and responds to the readiness request, so a daemon that waits for other members counts as
# alive. Without curl, a running process is enough. Sets $pid, which keeps changing if the daemon is crash-looping.
is_daemon_responding() {
  read_unit_state && [ "$state" = active ] && read_daemon_pid || return 1
  command -v curl >/dev/null || return 0
  http_status=$(timeout -k 1 5 curl -q -s -o /dev/null -m 4 -w '%{http_code}' --unix-socket "$LXD_SOCKET" \
    http://lxd/internal/ready)
  case $http_status in 200 | 503) ;; *) return 1 ;; esac
}

# Call it just before the installation. It sets $was_online to `yes`, `no` or `unknown`.
record_member_state() {
  if is_ready; then was_online=yes; elif is_not_ready; then was_online=no; else was_online=unknown; fi
}
