# Writes patch.global.sql, which LXD runs on its next start. It corrects the recorded API extension counts with the
# statement in lib/nodes-update.sh. With healing=SECONDS, a second statement disables cluster healing while the members
# come back one by one, provided that the threshold still has that value.
#
# The run must have an intact backup on this member. The file is created with `ln`, which never overwrites, and a patch
# file from any other source is never touched.
. lib/backup.sh
. lib/healing.sh
. lib/nodes-update.sh
. lib/patch-file.sh

define_write_patch() {
  describe database change
  required run is_run_id; run_id=$value
  required target is_extension_count; target_count=$value
  required schema is_schema_version; schema_version=$value
  required rows is_row_id_list; row_ids=$value
  optional may-raise is_one_of yes; may_raise=$value
  required old is_list_of 1000 is_patchable_count; old_counts=$value
  required lifetime is_statement_lifetime; lifetime_s=$value
  optional healing is_healing_threshold; healing_s=$value
}

# A patch only lowers counts, unless the plan allows raising one, as for the row of a dead member.
is_patchable_count() {
  is_old_count || return 1
  [ "$may_raise" = yes ] || [ "$value" -gt "$target_count" ]
}

run_write_patch() {
  select_patch_files "$run_id"
  build_nodes_update
  [ -d "$DATABASE_DIR" ] || refused reason=no-database
  [ -e "$DATABASE_DIR/patch.local.sql" ] && refused reason=patch-local
  [ -e "$DATABASE_DIR/lxd_recovery_db.tar.gz" ] && refused reason=recovery-tarball
  is_backup_intact "$LOCKSTEP_DIR/$run_id" || refused reason=no-verified-backup
  compute_sql_deadline "$lifetime_s"
  if is_own_patch; then
    remove_patch_if_expired
  elif has_any_patch; then
    foreign reason=patch-exists
  fi
  mkdir -p "$patch_log_dir" && echo "writing $deadline" >>"$patch_log_dir/patch.log" || failed reason=notes
  write_patch_draft
  if ! ln "$patch_draft" "$patch_file"; then
    rm -f "$patch_draft"
    is_own_patch && already "deadline=$deadline"
    if has_any_patch; then foreign reason=patch-exists; else failed reason=link; fi
  fi
  rm -f "$patch_draft"
  echo "written $deadline" >>"$patch_log_dir/patch.log"
  finish_done "deadline=$deadline"
}

# The step is done if the patch file exists, or if it is gone but logged as written, which means that LXD consumed it.
# The outcome is unknown if the log shows an unfinished write.
check_write_patch() {
  select_patch_files "$run_id"
  [ -d "$DATABASE_DIR" ] && [ -x "$DATABASE_DIR" ] || cannot_tell reason=no-database
  is_own_patch && finish_done file=there
  has_any_patch && not_done file=foreign
  last_event=
  if [ -f "$patch_log_dir/patch.log" ]; then
    while read -r event _; do last_event=$event; done <"$patch_log_dir/patch.log"
  fi
  case $last_event in
    written) finish_done file=gone ;;
    writing) cannot_tell file=gone ;;
    *) not_done file=none ;;
  esac
}

# Handles a patch file from an earlier attempt of this run. Ends the step unless the file has the same statement and
# has expired.
remove_patch_if_expired() {
  { IFS= read -r _; IFS= read -r old_statement; } <"$patch_file"
  old_deadline=${old_statement#"$nodes_update "}
  old_deadline=${old_deadline%;}
  case $old_deadline in '' | *[!0-9]*) foreign reason=other-statement ;; esac
  [ "$old_deadline" -gt "$now" ] && already "deadline=$old_deadline"
  rm -f "$patch_file" || failed reason=remove-expired
}

# Writes the draft durably, and keeps a copy in the run's directory.
write_patch_draft() {
  set -- "$patch_header" "$nodes_update $deadline;"
  if [ -n "$healing_s" ]; then
    healing_condition="key='$HEALING_KEY' AND value='$healing_s'"
    set -- "$@" "UPDATE config SET value='0' WHERE $healing_condition $DEADLINE_CLAUSE $deadline;"
  fi
  rm -f "$patch_draft"
  printf '%s\n' "$@" >"$patch_draft" || failed reason=write
  chmod 0600 "$patch_draft" && sync "$patch_draft" || abandon_patch reason=write
  cp "$patch_draft" "$patch_log_dir/patch.sql" || abandon_patch reason=notes
}

# abandon_patch key=value...: removes the draft and fails.
abandon_patch() {
  rm -f "$patch_draft"
  failed "$@"
}
