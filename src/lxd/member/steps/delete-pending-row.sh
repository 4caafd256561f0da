# Deletes the row that a failed join has left in the nodes table. LXD's API does not find a pending member, so this takes
# SQL. The step requires this run's database dump, and a row that owns no records.
#
#   node=ID  the row in the nodes table
. lib/database-dump.sh
. lib/dead-member.sh

PENDING_STATE=1

define_delete_pending_row() {
  describe disaster change
  required run is_run_id; run_id=$value
  required node is_row_id; pending_id=$value
}

run_delete_pending_row() {
  is_ready || refused reason=not-serving
  count_rows nodes "id=$pending_id" || failed reason=no-answer
  [ "$row_count" != 0 ] || already
  is_dump_intact || refused reason=no-dump
  member_records=$(print_member_records "$pending_id") || failed reason=no-answer
  [ -z "$member_records" ] || refused reason=records-changed
  # The statement itself tests the state, because the join can finish at any moment.
  send_sql "DELETE FROM nodes WHERE id=$pending_id AND state=$PENDING_STATE" >/dev/null ||
    outcome_unknown reason=no-answer
  count_rows nodes "id=$pending_id" || outcome_unknown reason=no-answer
  [ "$row_count" = 0 ] || refused reason=member-joined
  finish_done
}

check_delete_pending_row() {
  is_ready || cannot_tell reason=not-serving
  count_rows nodes "id=$pending_id" || cannot_tell reason=no-answer
  [ "$row_count" = 0 ] || not_done
  finish_done
}
