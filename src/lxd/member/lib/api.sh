# Requests to the local daemon's API, with curl or else with the slower client. Connecting to the socket starts a stopped
# daemon, so check the unit first.
. lib/daemon.sh

# request_lxd [-f] SECONDS METHOD PATH [BODY]: prints the complete response. With -f, curl fails on an HTTP error, as the
# client always does. It names `local:` because root's default remote may be another server.
request_lxd() {
  fail_option=
  [ "$1" != -f ] || { fail_option=-f; shift; }
  if command -v curl >/dev/null; then
    timeout -k 1 $(($1 + 2)) curl -q -sS ${fail_option:+-f} -m $(($1 + extra_s)) --unix-socket "$LXD_SOCKET" \
      -X "$2" ${4:+-d "$4"} "http://lxd$3" </dev/null
  else
    timeout -k 1 $(($1 + 2)) "$CLIENT" query --raw -X "$2" ${4:+-d "$4"} "local:$3" </dev/null
  fi
}

# request_sql QUERY: prints the JSON response to a query of the global database. It must need no escaping in JSON.
request_sql() { request_lxd -f 10 POST /internal/sql "{\"database\":\"global\",\"query\":\"$1\"}"; }
