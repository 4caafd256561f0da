# What the staging commands share. They place a snap revision on a member in advance, so that the upgrade needs no snap
# store access and no pause between members. They are not plan steps, and each can safely be sent again at any time.
. lib/upgrade-paths.sh
. lib/saved-settings.sh

# Locks the staging directory, which must be open as descriptor 9, and refuses if a run is using it.
# That is the case if prepare-upgrade has run and the member has a lock file. Saved settings without a lock file are
# left over from a run that is gone, and block nothing.
lock_staging_dir() {
  flock -w 5 9 || waiting reason=staging
  if [ -e "$SAVED_SETTINGS_FILE" ] && [ -e "$LOCK_FILE" ]; then refused reason=in-use; fi
}

# require_staging_space DIRECTORY BYTES PLACE: refuses unless more than BYTES are free. PLACE names it in the result.
require_staging_space() {
  free_blocks=$(stat -f -c '%a %S' "$1") || failed reason=free
  free_bytes=$((${free_blocks% *} * ${free_blocks#* }))
  [ "$free_bytes" -gt "$2" ] || refused reason=disk-low "place=$3" "need=$2" "free=$free_bytes"
}
