# Queries against LXD's global database through the local daemon, which must be online. Callers build the SQL from
# constants and validated numbers only. It must need no escaping in JSON.
. lib/api.sh
. lib/json.sh

# send_sql QUERY: prints LXD's response. Without curl, that is the table of the daemon's own `sql` command.
send_sql() {
  if command -v curl >/dev/null; then
    request_sql "$1"
  else
    run_admin 12 sql global "$1" </dev/null
  fi
}

# print_column QUERY: prints the result of a query with one column, one value per line.
print_column() {
  response=$(send_sql "$1") || return 1
  if command -v curl >/dev/null; then
    select_json_in "$response" 'metadata/Results/0/rows/*/0'
  else
    # The first row of the table is its header.
    printf '%s\n' "$response" | awk '$1 == "|" && row_number++ { print $2 }'
  fi
}

# print_entries QUERY PATTERN: prints the words in the result that match the pattern, one per line.
print_entries() {
  column_values=$(print_column "$1") || return 1
  printf '%s' "$column_values" | grep -aoE "$2"
  [ $? -le 1 ]
}

# count_rows TABLE CONDITION: sets $row_count.
count_rows() {
  row_count=$(print_column "SELECT COUNT(*) FROM $1 WHERE $2") || row_count=
  case $row_count in '' | *[!0-9]*) row_count=; return 1 ;; esac
}
