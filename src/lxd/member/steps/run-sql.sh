# Corrects the recorded API extension counts in the live database of an online member, with the statement in
# lib/nodes-update.sh. It counts the matching rows, sends the statements only if the rows are still as observed during
# planning, and counts again. It sends no SQL to a member that is not online.
#
# If the step is interrupted between sending and counting, the postcondition check decides the outcome. Each statement's
# deadline has passed by then, so it can no longer take effect.
#
# The argument `updates` has one TARGET:SCHEMA:ROW_IDS:OLD_COUNTS per statement, separated by slashes. For example,
# updates=402:73:1,2:387/387:73:3:402,433 raises rows 1 and 2 from 387 to 402, and lowers row 3 from 402 or 433 to 387.
. lib/daemon.sh
. lib/nodes-update.sh
. lib/sql.sh

MAX_SQL_UPDATES=100

define_run_sql() {
  describe database change
  required run is_run_id; run_id=$value
  required updates parse_sql_updates
  required lifetime is_statement_lifetime; lifetime_s=$value
}

# Validates $value, and sets $sql_updates to the updates, separated by spaces.
parse_sql_updates() {
  sql_updates='' remaining_updates="$value/" update_count=0
  while [ -n "$remaining_updates" ]; do
    update=${remaining_updates%%/*} remaining_updates=${remaining_updates#*/} update_count=$((update_count + 1))
    [ "$update_count" -le "$MAX_SQL_UPDATES" ] || return 1
    case $update in *:*:*:*) ;; *) return 1 ;; esac
    select_sql_update "$update"
    value=$target_count && is_extension_count &&
      value=$schema_version && is_schema_version &&
      value=$row_ids && is_row_id_list &&
      value=$old_counts && is_list_of 1000 is_old_count || return 1
    sql_updates="$sql_updates $update"
  done
}

# select_sql_update UPDATE: splits it into the variables that build_nodes_update reads.
select_sql_update() {
  target_count=${1%%:*} fields=${1#*:}
  schema_version=${fields%%:*} fields=${fields#*:}
  row_ids=${fields%%:*} old_counts=${fields#*:}
}

run_run_sql() {
  is_ready || refused reason=not-serving
  count_updated_rows || failed reason=read
  [ "$correct_rows" = "$total_rows" ] && already "rows=$correct_rows"
  [ $((correct_rows + old_rows)) = "$total_rows" ] ||
    refused reason=rows-changed "right=$correct_rows" "old=$old_rows" "of=$total_rows"
  compute_sql_deadline "$lifetime_s"
  mkdir -p "$LOCKSTEP_DIR/$run_id" || failed reason=notes
  for update in $sql_updates; do
    select_sql_update "$update"
    build_nodes_update
    echo "$nodes_update $deadline" >>"$LOCKSTEP_DIR/$run_id/live.sql" || failed reason=notes
    send_sql "$nodes_update $deadline"
    send_code=$?
    # LXD's response may not end with a newline, and the result must be on its own line.
    echo
    [ "$send_code" = 0 ] || outcome_unknown reason=no-answer
  done
  count_updated_rows || outcome_unknown reason=read
  [ "$correct_rows" = "$total_rows" ] || outcome_unknown "right=$correct_rows" "old=$old_rows" "of=$total_rows"
  finish_done "rows=$correct_rows"
}

check_run_sql() {
  is_ready || cannot_tell reason=not-serving
  count_updated_rows || cannot_tell reason=read
  [ "$correct_rows" = "$total_rows" ] && finish_done "rows=$correct_rows"
  [ $((correct_rows + old_rows)) = "$total_rows" ] && not_done "right=$correct_rows" "old=$old_rows"
  cannot_tell "right=$correct_rows" "old=$old_rows" "of=$total_rows"
}

# Counts the rows that the updates name ($total_rows), those that have their target count ($correct_rows), and those
# that are still as observed during planning ($old_rows).
count_updated_rows() {
  total_rows=0 correct_rows=0 old_rows=0
  for update in $sql_updates; do
    select_sql_update "$update"
    build_nodes_update
    count_distinct_row_ids
    total_rows=$((total_rows + distinct_ids))
    count_rows nodes "api_extensions=$target_count AND schema=$schema_version AND id IN ($row_ids)" || return 1
    correct_rows=$((correct_rows + row_count))
    count_rows nodes "$row_condition" || return 1
    old_rows=$((old_rows + row_count))
  done
}

# Sets $distinct_ids to the number of different IDs in $row_ids.
count_distinct_row_ids() {
  distinct_ids=0 remaining_ids="$row_ids,"
  while [ -n "$remaining_ids" ]; do
    row_id=${remaining_ids%%,*} remaining_ids=${remaining_ids#*,}
    case ",$remaining_ids" in *",$row_id,"*) ;; *) distinct_ids=$((distinct_ids + 1)) ;; esac
  done
}
