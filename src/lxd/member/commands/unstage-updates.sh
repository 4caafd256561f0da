# Cancels a download of host updates, and removes the staged files unless dpkg is reading them.
. lib/host-updates.sh

define_unstage_updates() {
  describe packages unlocked-change
}

run_unstage_updates() {
  use_updates_dir "$UPDATES_DIR"
  [ ! -d "$APT_DIR" ] || [ -L "$APT_DIR" ] || : >"$APT_DIR/cancel"
  lock_updates_dir || already
  remove_staged_updates
  finish_done
}
