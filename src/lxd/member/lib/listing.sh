# What the commands that list records share. They answer in the probe's output format, with these parts:
#
#   records      the result
#   truncated    present if a size limit cut the result
#   not-online   present instead of a result if LXD was not asked, because it is stopped or not ready
#   error        present instead of a result if the request failed, with the error
#
# A response of LXD's API stays in the command's private temporary directory. Only selected fields are sent.
. lib/api.sh
. lib/daemon.sh
. lib/json.sh
. probe/frame.sh
. probe/database-files.sh

MAX_RESPONSE_BYTES=33554432
MAX_RECORDS_BYTES=4194304
API_TIMEOUT_S=15

# serve_listing FUNCTION: runs the function, which adds the parts, and prints them.
serve_listing() {
  create_parts_dir
  record_probe_start
  # Unlike a foreground command, `wait` lets the shell handle a signal at once.
  "$1" &
  wait
  print_frame
}

# Connecting to the socket would start a stopped LXD, and the API of one that is not ready does not answer.
require_online() {
  is_ready && return 0
  add_part not-online 0
  return 1
}

# fetch_selection URL JSON_PATH [FIELD...]: prints what select_json finds in LXD's response. Fails after adding the part
# `error`.
fetch_selection() {
  {
    request_lxd "$API_TIMEOUT_S" GET "$1" 2>"$parts_dir/error"
    echo $? >"$parts_dir/request-status"
  } | head -c "$MAX_RESPONSE_BYTES" >"$parts_dir/response"
  shift
  request_status=$(first_line "$parts_dir/request-status")
  if has_size response "$MAX_RESPONSE_BYTES"; then
    # The client has failed only because the rest of the response was not read.
    add_part truncated 0
    select_json "$@" <"$parts_dir/response"
    return 0
  elif [ "$request_status" != 0 ]; then
    add_part error "${request_status:-1}"
    return 1
  fi
  # The response to a failed request is short.
  api_error=$(head -c 65536 "$parts_dir/response" | select_json error)
  if [ -z "$api_error" ] && select_json "$@" <"$parts_dir/response" >"$parts_dir/selection"; then
    cat "$parts_dir/selection"
    return 0
  fi
  printf '"error":"%s"' "${api_error:-LXD sent an unexpected response}" >"$parts_dir/error"
  add_part error 1
  return 1
}

# has_size FILE BYTES: tests whether a file in $parts_dir has at least this size.
has_size() {
  [ "$(stat -c %s "$parts_dir/$1")" -ge "$2" ]
}

# Adds standard input as the part `records`, up to the size limit.
add_records() {
  head -c "$MAX_RECORDS_BYTES" >"$parts_dir/records"
  add_part records 0
  if has_size records "$MAX_RECORDS_BYTES"; then add_part truncated 0; fi
}

# add_records_from_disk QUERY: queries a copy of the dump that LXD wrote when its database last stopped. The result is
# CSV, and the part stat-db.bin has the time of the dump.
add_records_from_disk() {
  find_sqlite
  if ! has_sqlite; then
    echo 'sqlite3: command not found' >"$parts_dir/error"
    add_part error 127
    return 0
  fi
  mkdir "$parts_dir/copy"
  print_sqlite_script rows "$1" >"$parts_dir/rows.sql"
  query_database_copy "$DATABASE_DIR/global" db.bin db.bin-wal <"$parts_dir/rows.sql"
  if [ -s "$parts_dir/rows" ]; then add_records <"$parts_dir/rows"; fi
}
