# Checks on a member whose LXD is being replaced: whether the daemon responds, and how many instances are running.
. lib/daemon.sh
. lib/saved-settings.sh

# Tests that LXD is running and responds to the readiness request, so a daemon that waits for other members counts as
# alive. Without curl, a running process is enough. Sets $pid, which keeps changing if the daemon is crash-looping.
is_daemon_responding() {
  read_unit_state && [ "$state" = active ] && read_daemon_pid || return 1
  command -v curl >/dev/null || return 0
  http_status=$(timeout -k 1 5 curl -q -s -o /dev/null -m 4 -w '%{http_code}' --unix-socket "$LXD_SOCKET" \
    http://lxd/internal/ready)
  case $http_status in 200 | 503) ;; *) return 1 ;; esac
}

# Sets $instance_count to the number of instances running on this host, excluding those of a nested LXD.
count_running_instances() {
  list_own_processes
  instance_pattern='^\[lxc monitor\] |/(common/lxd/(logs|run)|(log|run)/(lxd|incus))/[^/]+/qemu\.pid$'
  # shellcheck disable=SC2086 # The list is split on purpose.
  found=$(cd "$PROC" || exit 3; grep -lsazE "$instance_pattern" $own_cmdlines)
  [ $? -le 2 ] || failed reason=processes
  instance_count=0
  for _ in $found; do instance_count=$((instance_count + 1)); done
}

# Call it just before the installation, after load_saved_settings. It saves the number of running instances, unless an
# earlier attempt has, and sets $was_online to `yes`, `no` or `unknown`.
record_member_state() {
  if [ -z "$saved_instances" ]; then
    count_running_instances
    echo "instances=$instance_count" >>"$SAVED_SETTINGS_FILE" || failed reason=write
  fi
  if is_ready; then was_online=yes; elif is_not_ready; then was_online=no; else was_online=unknown; fi
}
