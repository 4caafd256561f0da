# Cancels downloads of host updates, and removes the staged files unless dpkg may be reading them.
#
#   run=RUN       only the files of this run
#   keep=RUN,...  all files but those of these runs
. lib/host-updates.sh

define_unstage_updates() {
  describe packages unlocked-change
  optional run is_run_id; run_id=$value
  optional keep is_list_of 50 is_run_id; kept_runs=$value
}

run_unstage_updates() {
  is_removed=
  for unneeded_dir in $(print_unneeded_dirs "$kept_runs"); do
    [ -z "$run_id" ] || [ "$unneeded_dir" = "$UPDATES_NAME-$run_id" ] || continue
    use_updates_dir "$UPDATES_PARENT/$unneeded_dir"
    [ -L "$APT_DIR" ] || : >"$APT_DIR/cancel"
    lock_updates_dir || continue
    remove_staged_updates
    is_removed=yes
  done
  [ -n "$is_removed" ] || already
  finish_done
}
