# Refreshes the snap to another revision while instances keep running. `snap refresh` blocks for as long as LXD waits
# for other members, so the step passes --no-wait and polls the change, on all members in parallel. It never uses `snap
# revert`, which stops LXD as for a host shutdown. It neither sets nor releases refresh holds. A revision that snapd
# has retained is installed from its file, which works without the snap store.
. lib/cohort.sh
. lib/snap-change.sh

define_refresh() {
  describe snap change
  required revision is_revision; target_revision=$value
  required wait is_wait_seconds; wait_s=$value
}

# A snap in devmode, such as a local build, can only change revision with --devmode.
request_refresh() {
  if has_snap_note devmode; then set -- --devmode; fi
  if is_target_retained; then
    save_cohort
    request_snap_change install "$@" "$SNAPD_SNAPS_DIR/lxd_$target_revision.snap"
  else
    request_snap_change refresh lxd --revision="$target_revision" "$@"
  fi
}

is_refresh_complete() { is_target_installed && is_snapd_idle && [ ! -f "$COHORT_FILE" ]; }

run_refresh() {
  read_snap_state || failed reason=snapd
  is_refresh_complete && already "revision=$installed_revision"
  begin_change_attempts
  while :; do
    if read_snap_state && is_snapd_idle; then
      if is_target_installed; then
        restore_cohort && break
      else
        count_failed_change
        request_refresh
      fi
    fi
    [ "$(date +%s)" -lt "$deadline" ] ||
      waiting reason=change-in-progress "change=$change_id" "revision=$installed_revision"
    sleep 0.5
  done
  finish_done "revision=$installed_revision" "change=${requested_change:-none}"
}

# The outcome is unknown while a snapd change is still in progress.
check_refresh() {
  read_snap_state || cannot_tell reason=snapd
  is_snapd_idle || cannot_tell "change=$change_id" "revision=$installed_revision"
  is_refresh_complete && finish_done "revision=$installed_revision"
  not_done "revision=$installed_revision"
}
