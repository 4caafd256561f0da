# The LXD daemon: its systemd unit, readiness, /1.0, live tables and list of cluster members. The order matters for
# safety:
#
# - The socket is used only while the unit is active, because connecting to the socket of a stopped service starts LXD
#   and its instances.
# - Readiness is requested first, because on a waiting member the public API hangs while /internal responds.
# - The global database is queried only after LXD has opened it, because each earlier query causes a panic and a stack
#   trace in the journal.
# - A ready daemon gets SQL for the global database only after it has answered $DATABASE_TEST_PATH. It never cancels
#   SQL, so without a quorum each query would keep a goroutine and a file, and queue up for its only database connection.
. lib/json.sh
. probe/frame.sh
. probe/processes.sh
. probe/queries.sh
. probe/logs.sh
. probe/database-files.sh
. probe/connectivity.sh
. probe/services.sh
. probe/pools.sh
. probe/volumes.sh

LOCAL_TABLES_BODY="{\"database\":\"local\",\"query\":\"$LOCAL_TABLES_SQL\"}"
GLOBAL_TABLES_BODY="{\"database\":\"global\",\"query\":\"$GLOBAL_TABLES_SQL\"}"
AUTOSTART_BODY="{\"database\":\"global\",\"query\":\"$AUTOSTART_SQL\"}"
RECORDS_BODY="{\"database\":\"global\",\"query\":\"$RECORDS_SQL\"}"
RESOURCES_BODY="{\"database\":\"global\",\"query\":\"$RESOURCES_SQL\"}"
# Costs one indexed lookup, and is canceled when the client disconnects. The answer does not matter, and is usually 404.
DATABASE_TEST_PATH=/1.0/images/aliases/lockstep-probe
# Lists the IDs of the operations that the daemon knows. It must follow the records, because the daemon knows an operation
# before it writes the row. With the user agent of a cluster notification, the daemon asks no other member, and logs nothing
# about one that is offline. A request for a single ID would not do: the daemon forwards that of a leftover row to itself.
OWN_OPERATIONS_PATH='/1.0/operations?all-projects=true'

# A snap command starts in about 0.25 s, and takes ten times as long on a busy host.
PROBE_CLI_TIMEOUT_S=5

# Returns as soon as a healthy member has answered. Otherwise it also samples systemd's restart counter again, reads the
# journal, reads the tables from disk, and tests the connections to the other members.
collect_daemon() {
  active_state='' sub_state='' ready_code=000 restart_count='' state_changed_us=''
  read_uptime
  first_sample_cs=$uptime_cs
  collect_units unit
  collect_uptime
  # The first block is that of the service.
  while IFS='=' read -r key value && [ -n "$key" ]; do
    case $key in
      ActiveState) active_state=$value ;;
      SubState) sub_state=$value ;;
      NRestarts) restart_count=$value ;;
      StateChangeTimestampMonotonic) state_changed_us=$value ;;
    esac
  done <"$parts_dir/unit"
  print_progress "$active_state"
  # A package's unit is activating until its daemon is ready.
  case $active_state:$package_daemons in activating:?*) active_state=active ;; esac
  if [ "$active_state" = active ]; then
    collect_api
    print_progress "$active_state" "$ready_code"
    filter_api_response
  fi
  if [ "$ready_code" = 200 ] && has_live_tables global; then
    if was_restarted_within 3600; then collect_journal crashes & fi
    if has_ceph_client; then collect_ceph_health_on_leader & fi
    if wants_pools; then collect_pools & fi
    collect_volumes
    if lists_offline_member; then
      collect_connectivity
    elif wants_link_tests; then
      collect_connectivity peers-only
    fi
  else
    if [ "$ready_code" != 200 ]; then
      { is_crash_loop_evident || await_second_sample; collect_units unit-later; } &
      # dpkg keeps a file's modification time, so only the change time shows when the package was installed.
      is_snap || capture_unlimited installed stat -c %Z "$DAEMON_BINARY"
    fi
    collect_journal &
    if ! has_live_tables global; then
      collect_database_files &
      # The connection tests need only the local tables. Reading the global ones can take a second attempt.
      has_live_tables local || wait $!
    fi
    collect_connectivity
  fi
  wait
}

# was_restarted_within SECONDS: tests whether systemd has restarted the daemon by itself in that time.
was_restarted_within() {
  case $restart_count:$state_changed_us in 0:* | :* | *: | *[!0-9:]*) return 1 ;; esac
  [ $((first_sample_cs - state_changed_us / 10000)) -lt $(($1 * 100)) ]
}

collect_api() {
  if command -v curl >/dev/null; then
    schedule_early_tests
    collect_api_with_curl
    cancel_early_tests
    # AppArmor can deny curl the socket, which looks like a refused connection.
    [ "$curl_code" = 7 ] && [ "$ready_code" = 000 ] && [ -e "$LXD_SOCKET" ] || return 0
    query_readiness_with_cli
    [ "$ready_code" != 000 ] || return 0
    add_part curl-blocked 0
  else
    query_readiness_with_cli
  fi
  collect_api_with_cli
}

# Tests whether systemd is about to restart the daemon without a reload, or has just restarted a starting daemon, and this
# start or the one before it has failed. Both already count as a crash loop, so waiting for the restart counter to rise
# would only delay the repair.
is_crash_loop_evident() {
  case $sub_state in auto-restart*) [ "$(first_line "$COMMON_DIR/state")" = reload ] || return 0 ;; esac
  [ "$ready_code" = 503 ] && was_restarted_within 30 || return 1
  awk '/Failed (to start the|starting) daemon/ { has_failed = 1; restarts = 0 }
    /restart counter is at/ { restarts++ }
    /Wait for other cluster/ { has_failed = 0 }
    END { exit !(has_failed && restarts <= 1) }' "$parts_dir/journal"
}

# Keeps the samples of the restart counter one second apart. A daemon that gave no answer may have just died, so its
# second starts now, which gives systemd the time to count the restart.
await_second_sample() {
  read_uptime
  remaining_cs=$((100 - uptime_cs + first_sample_cs))
  if [ "$ready_code" != 503 ] || [ "$remaining_cs" -ge 100 ]; then
    sleep 1
  elif [ "$remaining_cs" -gt 0 ]; then
    sleep "0.$((remaining_cs / 10))$((remaining_cs % 10))"
  fi
}

# systemd and the process table report times as the time since boot.
collect_uptime() {
  [ -r "$PROC/uptime" ] || return 0
  first_line "$PROC/uptime" >"$parts_dir/uptime"
  add_part uptime 0
}

# Empties the part `api`, which keeps its exit code and errors, and adds the only fields of /1.0 that leave the member.
# The rest includes the server configuration, which can hold credentials such as maas.api.key.
filter_api_response() {
  [ -s "$parts_dir/api" ] || return 0
  select_json metadata api_extensions config/cluster.https_address config/acme.domain \
    environment/server_version environment/server_name environment/server_clustered \
    environment/certificate_fingerprint <"$parts_dir/api" >"$parts_dir/api-fields"
  add_part api-fields 0
  : >"$parts_dir/api"
}

# collect_units PART: the service has no install section, so only the socket and the unit that starts LXD at boot show
# whether it is disabled.
collect_units() {
  capture_part "$1" 3 systemctl show "$SERVICE_UNIT" "$SOCKET_UNIT" "${SHUTDOWN_UNIT:-snap.lxd.activate.service}" \
    --property=LoadState,ActiveState,SubState,UnitFileState,Result,MainPID,NRestarts,StateChangeTimestampMonotonic
}

# Tests whether a daemon that is not ready has opened the global database anyway. That is the case while a release
# without LXD's version skew fix (canonical/lxd#15314) waits for older members. Its message must be newer than the last
# start.
has_opened_global_database() {
  collect_journal
  case $(grep -aoE '=> Starting LXD|Starting (lxd|incus)[.]service|Wait for other cluster nodes' "$parts_dir/journal" | tail -n 1) in
    Wait*) return 0 ;;
  esac
  return 1
}

# Sends all requests with one curl process over one connection, and stops at the first failure. -q must come first and
# disables root's .curlrc, in which an `ipv4` line would make curl refuse a Unix socket. The part `http` gets one line
# with the HTTP status of each request. The query of the resources has no -f, so that LXD's error is kept. Sets $ready_code.
collect_api_with_curl() {
  request_s=$((3 + extra_s))
  set -- -sS -f -m "$request_s" --unix-socket "$LXD_SOCKET"
  timeout -k 1 $((7 + extra_s)) curl -q --fail-early \
    -sS -f -m $((2 + extra_s)) --unix-socket "$LXD_SOCKET" -o "$parts_dir/ready" -w 'ready %{http_code}\n' http://lxd/internal/ready \
    --next "$@" -o "$parts_dir/api" -w 'api %{http_code}\n' http://lxd/1.0 \
    --next "$@" -o "$parts_dir/local" -w 'local %{http_code}\n' -d "$LOCAL_TABLES_BODY" http://lxd/internal/sql \
    --next -sS -m "$request_s" --unix-socket "$LXD_SOCKET" -o "$parts_dir/database" -w 'database %{http_code}\n' \
    "http://lxd$DATABASE_TEST_PATH" \
    --next "$@" -o "$parts_dir/global" -w 'global %{http_code}\n' -d "$GLOBAL_TABLES_BODY" http://lxd/internal/sql \
    --next "$@" -o "$parts_dir/members" -w 'members %{http_code}\n' 'http://lxd/1.0/cluster/members?recursion=1' \
    --next "$@" -o "$parts_dir/autostart" -w 'autostart %{http_code}\n' -d "$AUTOSTART_BODY" http://lxd/internal/sql \
    --next -sS -m "$request_s" --unix-socket "$LXD_SOCKET" -o "$parts_dir/resources" -w 'resources %{http_code}\n' \
    -d "$RESOURCES_BODY" http://lxd/internal/sql \
    --next "$@" -o "$parts_dir/records" -w 'records %{http_code}\n' -d "$RECORDS_BODY" http://lxd/internal/sql \
    --next "$@" -o "$parts_dir/own-operations" -w 'own-operations %{http_code}\n' \
    -H "User-Agent: ${ADMIN%% *}-cluster-notifier" "http://lxd$OWN_OPERATIONS_PATH" \
    >"$parts_dir/http" 2>"$parts_dir/http.err" </dev/null
  curl_code=$?
  add_part http "$curl_code"
  while read -r name http_code; do
    [ "$name" = ready ] && ready_code=$http_code
  done <"$parts_dir/http"
  if [ "$ready_code" = 503 ]; then collect_tables_before_ready "$@"; fi
  for part in api local global members autostart records own-operations not-ready; do
    [ -s "$parts_dir/$part" ] && add_part "$part" 0
  done
  if [ "$ready_code" = 200 ] && has_live_tables global; then add_part resources 0; fi
}

# collect_tables_before_ready CURL_OPTION...: queries the databases that a daemon that is not ready has opened. It also
# repeats the readiness request without -f, because only the response says whether LXD is starting or shutting down.
collect_tables_before_ready() {
  if has_opened_global_database; then
    timeout -k 1 4 curl -q -s -m $((1 + extra_s)) --unix-socket "$LXD_SOCKET" -o "$parts_dir/not-ready" http://lxd/internal/ready \
      --next "$@" -o "$parts_dir/local" -w 'local %{http_code}\n' -d "$LOCAL_TABLES_BODY" http://lxd/internal/sql \
      --next "$@" -o "$parts_dir/global" -w 'global %{http_code}\n' -d "$GLOBAL_TABLES_BODY" http://lxd/internal/sql \
      --next "$@" -o "$parts_dir/autostart" -w 'autostart %{http_code}\n' -d "$AUTOSTART_BODY" http://lxd/internal/sql
  else
    timeout -k 1 4 curl -q -s -m $((1 + extra_s)) --unix-socket "$LXD_SOCKET" -o "$parts_dir/not-ready" http://lxd/internal/ready \
      --next "$@" -o "$parts_dir/local" -w 'local %{http_code}\n' -d "$LOCAL_TABLES_BODY" http://lxd/internal/sql
  fi >>"$parts_dir/http" 2>>"$parts_dir/http.err" </dev/null
}

# shellcheck disable=SC2086 # $ADMIN is a constant of one or two words.
query_readiness_with_cli() {
  capture_part waitready "$PROBE_CLI_TIMEOUT_S" $ADMIN waitready --timeout $((1 + extra_s))
  read -r part_code <"$parts_dir/waitready.rc"
  if [ "$part_code" = 0 ]; then
    ready_code=200
  elif grep -qsE '<nil>|not ready yet' "$parts_dir/waitready" "$parts_dir/waitready.err"; then
    ready_code=503
  fi
}

# The fallback without curl. It names `local:` because root's default remote may be another server.
# shellcheck disable=SC2086
collect_api_with_cli() {
  echo "ready $ready_code" >"$parts_dir/http"
  add_part http 0
  case $ready_code in 200 | 503) ;; *) return 0 ;; esac
  capture_part local-text "$PROBE_CLI_TIMEOUT_S" $ADMIN sql local "$LOCAL_TABLES_SQL" &
  if [ "$ready_code" = 200 ]; then
    capture_part api "$PROBE_CLI_TIMEOUT_S" "$CLIENT" query --raw local:/1.0 &
    capture_part members "$PROBE_CLI_TIMEOUT_S" "$CLIENT" query --raw 'local:/1.0/cluster/members?recursion=1' &
    timeout -k 1 "$PROBE_CLI_TIMEOUT_S" "$CLIENT" query --raw "local:$DATABASE_TEST_PATH" >/dev/null 2>&1 </dev/null
    case $? in 124 | 137) wait; return 0 ;; esac
    capture_part resources-text "$PROBE_CLI_TIMEOUT_S" $ADMIN sql global "$RESOURCES_SQL" &
    capture_part records-text "$PROBE_CLI_TIMEOUT_S" $ADMIN sql global "$RECORDS_SQL" &
  fi
  if [ "$ready_code" = 200 ] || has_opened_global_database; then
    capture_part global-text "$PROBE_CLI_TIMEOUT_S" $ADMIN sql global "$GLOBAL_TABLES_SQL" &
    capture_part autostart-text "$PROBE_CLI_TIMEOUT_S" $ADMIN sql global "$AUTOSTART_SQL" &
  fi
  wait
}
