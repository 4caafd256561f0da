# Prepares a member for an upgrade before any member changes version. It first saves the settings that must be restored
# later. The saved values are kept if the step runs again, even after another run that did not clean up.
. lib/apt-installer.sh
. lib/daemon.sh
. lib/snapd.sh
. lib/resources.sh
. lib/saved-settings.sh
. lib/store-access.sh

define_prepare_upgrade() {
  describe snap change
  required revision is_revision; target_revision=$value
  required member is_encoded_member_name; encoded_member=$value
  optional channel is_snap_channel; target_channel=$value
}

is_snap_channel() {
  case $value in [!a-z0-9]* | *[!a-z0-9./-]*) return 1 ;; esac
  [ "${#value}" -le 61 ]
}

# Replaces the defaults of load_saved_settings with the member's current settings.
collect_snap_settings() {
  read_store_access || failed reason=snapd
  # A block that has Lockstep's timer is left over from an earlier run. Any other block is an operator's.
  if [ "$store_access" = offline ] && [ ! -e "$UNIT_DIR/$STORE_TIMER" ]; then
    timeout -k 1 10 systemctl is-active "$STORE_TIMER" >/dev/null
    case $? in
      0) ;;
      3 | 4) saved_store=closed ;;
      *) failed reason=systemctl ;;
    esac
  fi
  saved_channel=$tracked_channel saved_cohort=$tracked_cohort
  # An earlier run may not have been able to restore the cohort yet.
  if [ "$tracked_cohort" = no ] && [ -s "$COHORT_FILE" ]; then saved_cohort=$(first_line "$COHORT_FILE"); fi
  has_snap_note held || saved_hold=no
}

write_saved_settings() {
  printf '%s\n' "store=$saved_store" "channel=$saved_channel" "cohort=$saved_cohort" "hold=$saved_hold" \
    "unavailable=$saved_unavailable" >"$STAGING_DIR/.prepared" &&
    sync "$STAGING_DIR/.prepared" &&
    mv -f "$STAGING_DIR/.prepared" "$SAVED_SETTINGS_FILE"
}

# Keeps the current snap file in the staging directory, because snapd deletes it once there are two newer revisions. It
# uses a hard link to save space, and copies the file if it is on another file system.
keep_previous_snap() {
  previous_snap="$SNAPD_SNAPS_DIR/lxd_$installed_revision.snap"
  previous_copy="$STAGING_DIR/${previous_snap##*/}"
  ! is_target_installed && [ -s "$previous_snap" ] && [ ! -e "$previous_copy" ] || return 0
  if ln "$previous_snap" "$STAGING_DIR/" 2>/dev/null || cp "$previous_snap" "$STAGING_DIR/"; then return 0; fi
  rm -f "$previous_copy"
  return 1
}

is_tracking_target_channel() { [ -z "$target_channel" ] || [ "$tracked_channel" = "$target_channel" ]; }

run_prepare_upgrade() {
  staged_assertions="$STAGING_DIR/lxd_$target_revision.assert"
  [ -d "$STAGING_DIR" ] || refused reason=not-staged
  ! is_snap || { read_snap_state && read_snap_tracking; } || failed reason=snapd
  if ! load_saved_settings; then
    ! is_snap || collect_snap_settings
    if is_ready && find_unavailable_resources "$encoded_member"; then saved_unavailable=$unavailable; fi
  fi
  write_saved_settings || failed reason=write
  is_snap || { schedule_installer && finish_done; } || failed reason=systemctl
  keep_previous_snap || failed reason=old-file
  if [ -s "$staged_assertions" ]; then
    timeout -k 1 60 snap ack "$staged_assertions" || failed reason=ack
  fi
  if ! is_tracking_target_channel; then
    timeout -k 1 60 snap switch lxd --channel="$target_channel" || failed reason=snap-switch
  fi
  block_store_access || failed reason=store
  finish_done "store=$saved_store"
}

# With packages, the step is quick and is simply sent again.
check_prepare_upgrade() {
  is_snap && load_saved_settings || not_done
  read_store_access && read_snap_tracking || cannot_tell reason=snapd
  [ "$store_access" = offline ] || not_done store=open
  is_tracking_target_channel || not_done "channel=$tracked_channel"
  finish_done
}
