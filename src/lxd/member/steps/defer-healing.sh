# Keeps automatic healing away from the survivors of a quorum recovery. Their last heartbeats are as old as the outage,
# and a new leader starts healing before its first heartbeat round. It would evacuate the survivors, and start their
# instances on shared storage a second time.
#
# The setting cannot be read without a leader. The step therefore always writes a patch file, which takes effect only if
# healing is enabled. It then dates the survivors' heartbeats five minutes ahead, until their first real one.
#
# With mode=cleanup, it removes the patch file again.
#
#   rows=ID,...   the survivors' rows in the nodes table
. lib/patch-file.sh
. lib/raft-rewrite.sh

define_defer_healing() {
  describe disaster change
  required run is_run_id; run_id=$value
  required rows is_list_of 1000 is_integer 1 999999999; survivor_rows=$value
  select_patch_files "$run_id"
}

run_defer_healing() {
  if [ "$MODE" = cleanup ]; then
    is_own_patch || already
    rm -f "$patch_file" || failed reason=remove
    finish_done
  fi
  is_own_patch && already
  # After a restart of the host, the moment for the patch has passed.
  is_ready && already state=active
  require_lxd_stopped
  require_raft_rewritten
  has_any_patch && foreign reason=patch-exists
  printf '%s\n%s %s %s;\n' "$patch_header" \
    "UPDATE nodes SET heartbeat=datetime('now','+5 minutes') WHERE id IN ($survivor_rows)" \
    "AND EXISTS (SELECT 1 FROM config WHERE key='cluster.healing_threshold'" \
    'AND CAST(value AS INTEGER)>0)' >"$patch_draft" && sync "$patch_draft" || failed reason=write
  ln "$patch_draft" "$patch_file"
  link_code=$?
  rm -f "$patch_draft"
  [ "$link_code" = 0 ] && sync "$DATABASE_DIR" || failed reason=link
  finish_done
}

check_defer_healing() {
  is_own_patch && finish_done
  not_done
}
