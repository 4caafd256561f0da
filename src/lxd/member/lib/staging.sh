# What the staging commands share. They place a snap revision on a member in advance, so that the upgrade needs no snap
# store access and no pause between members. They are not plan steps, and each can safely be sent again at any time.
. lib/upgrade-paths.sh
. lib/saved-settings.sh
. lib/staging-space.sh

# Locks the staging directory, which must be open as descriptor 9, and refuses if a run is using it.
# That is the case if prepare-upgrade has run and the member has a lock file. Saved settings without a lock file are
# left over from a run that is gone, and block nothing.
lock_staging_dir() {
  flock -w 5 9 || waiting reason=staging
  if [ -e "$SAVED_SETTINGS_FILE" ] && [ -e "$LOCK_FILE" ]; then refused reason=in-use; fi
}
