# A bridge's helpers leave their PID files when they end. A restore sets the networks up again, and the daemon then kills
# whatever has such a PID. After a reboot, that can be any process, including one of the restore's own step.

remove_stale_pid_files() {
  for helper in dnsmasq forkdns; do
    for pid_file in "$DATA_DIR"/networks/*/"$helper.pid"; do
      helper_pid=$(sed -n 's/^pid: \([0-9]*\)$/\1/p' "$pid_file" 2>/dev/null)
      [ -z "$helper_pid" ] || grep -qsaF "$helper" "$PROC/$helper_pid/cmdline" || rm -f "$pid_file"
    done
  done
}
