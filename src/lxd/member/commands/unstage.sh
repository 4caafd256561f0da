# Removes the staged files unless a run is using them, and restores the snap settings changed by a run that did not
# clean up. The result is `waiting` while the cohort of an aborted upgrade cannot be restored yet.
. lib/staging.sh
. lib/restore-settings.sh

# How long to wait for a snapd change to finish before the settings are restored.
UNSTAGE_WAIT_S=30

define_unstage() {
  describe snap unlocked-change
}

unstage_under_lock() {
  lock_staging_dir
  target_revision=$(first_line "$STAGING_DIR/staged")
  target_revision=${target_revision#revision=}
  # It is unknown how far the run got, so the snap store stays blocked.
  keep_store_blocked=yes
  restore_settings "$UNSTAGE_WAIT_S"
  rm -rf "$STAGING_DIR" || failed reason=remove
  restore_cohort || waiting reason=change-in-progress
  finish_done
}

run_unstage() {
  if [ ! -d "$STAGING_DIR" ]; then
    restore_cohort || waiting reason=change-in-progress
    already
  fi
  [ ! -L "$STAGING_DIR" ] || foreign reason=link
  { unstage_under_lock; } 9<"$STAGING_DIR"
  # The directory could not be opened.
  failed reason=folder
}
