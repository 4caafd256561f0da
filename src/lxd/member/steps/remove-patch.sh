# Removes the run's own patch file and verifies that no patch file remains.
. lib/patch-file.sh

# The run need not hold the lock: if another installation has locked the member, this run's patch file must not take
# effect while that installation works there.
define_remove_patch() {
  describe database unlocked-change
  required run is_run_id; run_id=$value
}

run_remove_patch() {
  select_patch_files "$run_id"
  [ -d "$DATABASE_DIR" ] && [ -x "$DATABASE_DIR" ] || failed reason=no-database
  rm -f "$patch_draft" || failed reason=draft
  if is_own_patch; then
    rm -f "$patch_file" || failed reason=remove
    has_any_patch && failed reason=still-there
    [ -d "$patch_log_dir" ] && echo removed >>"$patch_log_dir/patch.log"
    finish_done removed=yes
  fi
  has_any_patch && foreign reason=patch-exists
  already
}

check_remove_patch() {
  select_patch_files "$run_id"
  [ -d "$DATABASE_DIR" ] && [ -x "$DATABASE_DIR" ] || cannot_tell reason=no-database
  if is_own_patch || [ -e "$patch_draft" ]; then not_done; fi
  has_any_patch && cannot_tell file=foreign
  finish_done
}
