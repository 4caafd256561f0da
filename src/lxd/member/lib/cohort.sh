# Keeps the snap in its cohort, which it leaves whenever it is installed from a file.
. lib/saved-settings.sh
. lib/snapd.sh
. lib/upgrade-paths.sh

# Records the cohort for restore_cohort, if the snap is in one. Requires read_snap_state.
save_cohort() {
  has_snap_note in-cohort && [ ! -f "$COHORT_FILE" ] || return 0
  read_snap_tracking || failed reason=snapd
  [ "$tracked_cohort" != no ] || return 0
  mkdir -p "${COHORT_FILE%/*}" && echo "$tracked_cohort" >"$COHORT_FILE" || failed reason=write
}

# Rejoins the cohort in $COHORT_FILE, if there is one. That requires `snap switch`, which snapd rejects during a change.
# The function then fails and keeps the file, so that it can be tried again.
restore_cohort() {
  [ -f "$COHORT_FILE" ] || return 0
  read_snap_state || return 1
  if ! has_snap_note in-cohort; then
    is_snapd_idle || return 1
    timeout -k 1 60 snap switch lxd --cohort="$(first_line "$COHORT_FILE")" || failed reason=snap-switch
  fi
  rm -f "$COHORT_FILE"
}
