# Cancels a download in progress. A `stage` that starts later ignores the request, so Lockstep repeats it until `stage`
# has returned.
. lib/upgrade-paths.sh

define_cancel_staging() {
  describe snap unlocked-change
}

run_cancel_staging() {
  [ -d "$STAGING_DIR" ] && [ ! -L "$STAGING_DIR" ] || already
  : >"$STAGING_DIR/cancel" || failed reason=write
  finish_done
}
