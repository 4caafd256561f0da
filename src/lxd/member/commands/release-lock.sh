# Removes the lock file, but only if it belongs to the given run.
. lib/lock-file.sh

define_release_lock() {
  describe any unlocked-change
  required installation is_installation_id; installation=$value
  required run is_run_id; run_id=$value
}

run_release_lock() {
  prepare_lock_command
  [ -d "$LOCKSTEP_DIR" ] || already
  {
    flock -w 8 9 || failed reason=locked
    # An acquire-lock that was killed may have left its temporary file.
    rm -f "$LOCKSTEP_DIR/.marker.$run_id"
    read_lock_file
    is_lock_held_by "$installation" "$run_id" || already "there=$lock_present"
    rm -f "$LOCK_FILE" "$LOCK_PLAN_FILE" || failed reason=remove
    finish_done
  } 9<"$LOCKSTEP_DIR"
  failed reason=folder
}
