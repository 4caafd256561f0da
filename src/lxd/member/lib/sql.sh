# Queries against LXD's global database through the local daemon, which must be online. Callers build the SQL from
# constants and validated numbers only. It must need no escaping in JSON.

# send_sql QUERY: prints LXD's response.
send_sql() {
  if command -v curl >/dev/null; then
    timeout -k 1 12 curl -q -sS -f -m 10 --unix-socket "$LXD_SOCKET" \
      -d "{\"database\":\"global\",\"query\":\"$1\"}" http://lxd/internal/sql </dev/null
  else
    timeout -k 1 12 lxd sql global "$1" </dev/null
  fi
}

# count_rows TABLE CONDITION: sets $row_count.
count_rows() {
  row_count=
  response=$(send_sql "SELECT COUNT(*) FROM $1 WHERE $2") || return 1
  if command -v curl >/dev/null; then
    case $response in *'"rows":[['*) ;; *) return 1 ;; esac
    row_count=${response#*'"rows":[['}
    row_count=${row_count%%]*}
  else
    while read -r border cell _; do
      case "$border $cell" in '| '[0-9]*) row_count=$cell ;; esac
    done <<END
$response
END
  fi
  case $row_count in '' | *[!0-9]*) row_count=; return 1 ;; esac
}
