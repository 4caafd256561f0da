# Restores the settings that prepare-upgrade saved, whether the upgrade finished or not.
. lib/apt-installer.sh
. lib/cohort.sh
. lib/daemon.sh
. lib/sql.sh
. lib/snapd.sh
. lib/refresh-hold.sh
. lib/saved-settings.sh
. lib/store-access.sh

# restore_settings SECONDS: waits up to SECONDS for a snapd change to finish. Snap store access is handled first, so
# that a later failure does not affect it. The new channel and the refresh hold are kept only if $target_revision is
# installed. What could not be restored is reported in $is_store_still_blocked, $is_branch_lost and $is_cohort_pending.
restore_settings() {
  is_store_still_blocked='' is_branch_lost='' is_cohort_pending=''
  is_snap || { remove_staged_packages; return; }
  load_saved_settings || return 0
  restore_store_access || failed reason=store
  deadline=$(($(date +%s) + $1))
  while :; do
    read_snap_state || failed reason=snapd
    # The change cannot finish on a member that waits for the others, so it is awaited only if LXD is ready.
    if is_snapd_idle || ! is_ready; then break; fi
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=change-in-progress "change=$change_id"
    sleep 1
  done
  if ! is_target_installed; then
    restore_channel
    restore_refresh_hold
  fi
  # Installing from a file takes the snap out of its cohort.
  if [ "$saved_cohort" = no ] || has_snap_note in-cohort; then return 0; fi
  echo "$saved_cohort" >"$COHORT_FILE" || failed reason=write
  restore_cohort || is_cohort_pending=yes
}

# Tests that all rows of the nodes table have the same version. Fails if that cannot be verified.
are_member_versions_equal() {
  is_behind='api_extensions < (SELECT MAX(api_extensions) FROM nodes) OR schema < (SELECT MAX(schema) FROM nodes)'
  for _ in 1 2 3; do
    if is_ready && count_rows nodes "$is_behind"; then
      [ "$row_count" = 0 ]
      return
    fi
    sleep 1
  done
  return 1
}

# Unblocks access only if no other member is newer, because LXD would otherwise refresh itself within a minute. If that
# cannot be verified, or $keep_store_blocked is set, access stays blocked until a later upgrade unblocks it.
# Access that was already blocked before the run stays blocked.
restore_store_access() {
  [ "$saved_store" = ours ] || return 0
  if [ -z "$keep_store_blocked" ] && are_member_versions_equal; then
    timeout -k 1 30 snap unset system store.access && remove_store_timer
  elif ! read_store_access || [ "$store_access" = offline ]; then
    is_store_still_blocked=yes
    stop_store_units
  fi
}

# A saved channel that ends in an ellipsis had a branch that could not be read. Only its track and risk are restored.
restore_channel() {
  read_snap_tracking || failed reason=snapd
  case $saved_channel in '' | - | "$tracked_channel") return 0 ;; esac
  is_snapd_idle || failed reason=channel-not-restored "channel=${saved_channel%/…}"
  case $saved_channel in
    *…) case $tracked_channel in "${saved_channel%…}"*) return 0 ;; esac ;;
  esac
  timeout -k 1 60 snap switch lxd --channel="${saved_channel%/…}" || failed reason=snap-switch
  case $saved_channel in *…) is_branch_lost=yes ;; esac
}

restore_refresh_hold() {
  [ "$saved_hold" = no ] && [ -e "$OWN_HOLD_FILE" ] || return 0
  timeout -k 1 60 snap refresh --unhold lxd && rm -f "$OWN_HOLD_FILE" || failed reason=snap-refresh-unhold
}
