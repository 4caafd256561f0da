# Removes the backups and logs of finished runs. Only the directories of the named runs are deleted, and the caller must
# know that these runs are its own and have ended. Nothing is inferred from the files on disk, so Lockstep never touches
# another installation's backups.
. lib/backup.sh

define_prune_backups() {
  describe any unlocked-change
  required runs is_list_of 50 is_run_id; run_ids=$value
}

run_prune_backups() {
  [ -d "$LOCKSTEP_DIR" ] || [ -d "$EXTERNAL_BACKUP_DIR" ] || already
  removed=0 remaining_runs="$run_ids,"
  while [ -n "$remaining_runs" ]; do
    run_id=${remaining_runs%%,*} remaining_runs=${remaining_runs#*,}
    backup_dir="$LOCKSTEP_DIR/$run_id" external_dir="$EXTERNAL_BACKUP_DIR/$run_id"
    if [ -L "$backup_dir" ] || [ -L "$external_dir" ]; then foreign reason=link "run=$run_id"; fi
    [ -d "$backup_dir" ] || [ -d "$external_dir" ] || continue
    rm -rf "$backup_dir" "$external_dir" || failed reason=remove "run=$run_id"
    removed=$((removed + 1))
  done
  finish_done "removed=$removed"
}
