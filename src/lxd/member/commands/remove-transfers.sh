# Removes the files that a run has published or received (lib/transfer.sh), with their drafts and hashes. The run's
# backups stay. It needs no lock, so that a run that has lost its lock leaves no secrets behind either.

define_remove_transfers() {
  describe disaster unlocked-change
  required run is_run_id; run_id=$value
}

run_remove_transfers() {
  [ ! -L "$LOCKSTEP_DIR/$run_id" ] || foreign reason=link
  rm -rf "$LOCKSTEP_DIR/$run_id"/transfer-* || failed reason=remove
  finish_done
}
