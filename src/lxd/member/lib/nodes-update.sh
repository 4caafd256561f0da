# The only SQL statement that changes LXD's nodes table. It sets the recorded API extension count, and is built from
# four validated variables that hold nothing but digits and commas:
#
#   $target_count     the API extension count to record
#   $schema_version   the schema version of the rows, which is compared and never changed
#   $row_ids          the IDs of the rows
#   $old_counts       the counts that these rows had during planning
#
# The statement matches only rows that are still as observed during planning, and only before a deadline, so that a
# forgotten statement has no effect.

# The last clause of a statement. It is followed by the deadline in Unix seconds.
DEADLINE_CLAUSE="AND CAST(strftime('%s','now') AS INTEGER) <"

is_statement_lifetime() { is_integer 1 900; }
is_extension_count() { is_integer 1 99999; }
is_schema_version() { is_integer 1 99999; }
is_row_id_list() { is_list_of 1000 is_integer 1 999999999; }

# An old count that equals $target_count would make the condition match a row that is already correct.
is_old_count() { is_extension_count && [ "$value" != "$target_count" ]; }

# Sets $row_condition, and $nodes_update to the statement without its deadline.
build_nodes_update() {
  row_condition="schema=$schema_version AND id IN ($row_ids) AND api_extensions IN ($old_counts)"
  nodes_update="UPDATE nodes SET api_extensions=$target_count WHERE $row_condition $DEADLINE_CLAUSE"
}

# compute_sql_deadline LIFETIME: sets $now and $deadline, in Unix seconds on the member's clock.
compute_sql_deadline() {
  now=$(date +%s)
  case $now in '' | *[!0-9]*) failed reason=clock ;; esac
  deadline=$((now + $1))
}
