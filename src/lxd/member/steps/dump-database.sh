# Saves `lxd sql global .dump` in the run's directory, before a removal deletes records or an upgrade migrates them.
. lib/backup.sh
. lib/database-dump.sh
. lib/removal-job.sh

define_dump_database() {
  describe any change
  required run is_run_id; run_id=$value
}

run_dump_database() {
  create_run_dir
  # An earlier attempt may still be writing.
  exec 9<"$run_dir"
  flock 9 || failed reason=no-flock
  is_dump_intact && finish_with_dump already
  is_ready || refused reason=not-serving
  dump_draft="$run_dir/.global.sql"
  # A confined snap command may not write to an inherited file, so the dump goes through a pipe. Only a complete dump
  # ends with COMMIT.
  $ADMIN sql global .dump 2>"$dump_draft.err" | cat >"$dump_draft" || abandon_dump reason=write
  tail -c 20 "$dump_draft" | grep -qx 'COMMIT;' ||
    abandon_dump reason=dump-failed "$(print_error_values "$(first_line "$dump_draft.err")")"
  checksum_line=$(sha256sum "$dump_draft") || abandon_dump reason=sha256
  printf '%s  global.sql\n' "${checksum_line%% *}" >"$run_dir/global.sql.sha256" &&
    mv -f "$dump_draft" "$run_dir/global.sql" && rm -f "$dump_draft.err" &&
    sync "$run_dir" "$run_dir/global.sql" "$run_dir/global.sql.sha256" || abandon_dump reason=write
  keep_external_backup global.sql 2>/dev/null
  finish_with_dump finish_done
}

check_dump_database() {
  is_dump_intact && finish_with_dump finish_done
  not_done
}

# finish_with_dump RESULT_FUNCTION
finish_with_dump() {
  checksum_line=$(first_line "$LOCKSTEP_DIR/$run_id/global.sql.sha256")
  "$1" "bytes=$(stat -c %s "$LOCKSTEP_DIR/$run_id/global.sql")" "sha256=${checksum_line%% *}"
}

# abandon_dump key=value...
abandon_dump() {
  rm -f "$dump_draft" "$dump_draft.err"
  failed "$@"
}
