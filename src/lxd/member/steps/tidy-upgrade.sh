# Restores the settings that an upgrade changed, whether the upgrade finished or not, and removes the staged files.
. lib/restore-settings.sh

# Lockstep passes keep-store-blocked=yes if only some members have the new LXD. A member cannot detect this itself,
# because the rows in the nodes table stay equal after an installation until the new LXD updates its own row.
define_tidy_upgrade() {
  describe snap change
  required revision is_revision; target_revision=$value
  required wait is_wait_seconds; wait_s=$value
  optional keep-store-blocked is_one_of yes; keep_store_blocked=$value
}

# Attempts are serialized by a lock on the staging directory, which is open as descriptor 9. The first attempt removes
# the directory, so a second one has nothing to do.
tidy_under_lock() {
  flock -w "$wait_s" 9 || waiting reason=tidying
  [ -d "$STAGING_DIR" ] || already
  restore_settings "$wait_s"
  rm -rf "$STAGING_DIR" || failed reason=remove
  finish_done ${is_branch_lost:+branch=lost} ${is_cohort_pending:+cohort=left} ${is_store_still_blocked:+store=closed}
}

run_tidy_upgrade() {
  [ -d "$STAGING_DIR" ] && { tidy_under_lock; } 9<"$STAGING_DIR"
  # The directory could not be opened.
  [ -d "$STAGING_DIR" ] || already
  failed reason=remove
}

check_tidy_upgrade() {
  if [ -e "$STAGING_DIR" ]; then not_done; fi
  finish_done
}
