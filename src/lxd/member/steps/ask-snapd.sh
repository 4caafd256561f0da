# Checks whether snapd would accept a revision change. snapd refuses while an LXD client session is open, while another
# change is in progress, and while the snap store is unreachable, unless it has retained the revision's file. The step
# retries for a while, so that a short-lived command does not fail it.
. lib/snap-change.sh

define_ask_snapd() {
  describe snap read
  required revision is_revision; target_revision=$value
  required wait is_wait_seconds; wait_s=$value
}

run_ask_snapd() {
  read_snap_state || failed reason=snapd
  is_target_installed && is_snapd_idle && already "revision=$installed_revision"
  deadline=$(($(date +%s) + wait_s))
  while :; do
    find_change_blocker
    [ -n "$blocker" ] || is_target_retained || timeout -k 1 50 snap refresh --list >/dev/null || blocker=store
    [ -n "$blocker" ] || finish_done "revision=$installed_revision"
    [ "$(date +%s)" -lt "$deadline" ] || refused "reason=$blocker"
    sleep 1
  done
}

# The step changes nothing, so it is sent again if its result was lost.
check_ask_snapd() {
  not_done
}
