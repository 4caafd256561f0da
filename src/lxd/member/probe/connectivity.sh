# Tests whether this member can connect to the cluster addresses in its local database, and whether it still has its own
# address. The addresses never come from the caller. Each test is one TLS handshake without a client certificate, and
# the request `OPTIONS *`. Go's HTTP server answers that itself, so a starting LXD does too, and none logs it.
#
# The part `connectivity` has one line per test: `peer|own ADDRESS EXIT_CODE TCP_SECONDS TLS_SECONDS ERROR`.
. lib/json.sh
. probe/frame.sh
. probe/database-files.sh

CLUSTER_ADDRESS_PATTERN='(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9][A-Za-z0-9.-]*):[0-9]{1,5}'
# The voters come first in the list, so every member tests the links to them.
MAX_TESTED_PEERS=16
# A host name with its port and the setting's name. GNU grep is slow with such a bound in a pattern.
MAX_ADDRESS_BYTES=300
# Long enough for one lost SYN packet, which is sent again after one second.
CONNECT_TIMEOUT_S=2
# The request is larger than a jumbo frame, and so reveals an MTU mismatch that the handshake would pass.
PADDING_BYTES=9216

# wants_link_tests: tests whether Lockstep has asked for the tests even if this member sees no problem. The request is
# part of the nonce, because an older program would refuse a new argument.
wants_link_tests() {
  case $nonce in links-*) return 0 ;; esac
  return 1
}

# lists_offline_member: tests whether the daemon's list of cluster members has one that is offline.
lists_offline_member() {
  [ -s "$parts_dir/members" ] || return 1
  select_json 'metadata/*/status' <"$parts_dir/members" >"$parts_dir/statuses"
  while read -r line; do
    [ "$line" != Offline ] || return 0
  done <"$parts_dir/statuses"
  return 1
}

# A daemon that takes this long to answer is probably waiting for a timeout, which the tests should overlap.
SLOW_DAEMON_S=0.5

# Starts a process that tests the connections if it is not canceled in time. The daemon has not answered by then, so it
# reads the addresses from disk. Its directory is separate, because a daemon that is only slow needs no tests.
schedule_early_tests() {
  run_early_tests >/dev/null 2>&1 </dev/null &
  early_tests_pid=$!
}

run_early_tests() {
  sleep "$SLOW_DAEMON_S"
  claim_early_tests && has_sqlite || return 0
  parts_dir=$parts_dir/early
  mkdir -p "$parts_dir/copy" && query_local_copy && test_connections
}

# Succeeds for only one of the two processes. If that is the parent, the child is still running and its PID is valid.
claim_early_tests() {
  set -C
  { true >"$parts_dir/claimed"; } 2>/dev/null
  claim_code=$?
  set +C
  return "$claim_code"
}

cancel_early_tests() {
  claim_early_tests || return 0
  kill "$early_tests_pid"
  wait "$early_tests_pid" 2>/dev/null
}

# collect_connectivity [peers-only]: the local tables must have been collected, either live or from disk. A member that
# sees no problem passes `peers-only`, which saves the two connections to its own address.
collect_connectivity() {
  if [ -d "$parts_dir/early" ]; then wait "$early_tests_pid"; fi
  if [ -e "$parts_dir/early/connectivity.rc" ]; then
    mv "$parts_dir"/early/connectivity* "$parts_dir"
  else
    # The subshell waits only for its own tests.
    (test_connections "$@")
  fi
}

test_connections() {
  if [ -s "$parts_dir/local" ]; then
    select_json 'metadata/Results/*/rows/*' <"$parts_dir/local" >"$parts_dir/local-rows"
  fi
  grep -ahosE "cluster\\.https_address[\", |]+[[A-Za-z0-9:][]A-Za-z0-9.:-]*|$CLUSTER_ADDRESS_PATTERN" \
    "$parts_dir/local-rows" "$parts_dir/local-text" "$parts_dir/disk-raft" "$parts_dir/disk-address" \
    >"$parts_dir/addresses"
  [ -s "$parts_dir/addresses" ] || return 0
  if ! command -v curl >/dev/null; then
    add_part connectivity 127
    return 0
  fi
  skipped_address=
  if [ "${1-}" = peers-only ]; then
    while read -r address; do
      case $address in cluster.https_address*) parse_own_address && skipped_address=$address ;; esac
    done <"$parts_dir/addresses"
  fi
  test_count=0
  while read -r address; do
    [ "${#address}" -le "$MAX_ADDRESS_BYTES" ] || continue
    test_count=$((test_count + 1))
    case $address in
      "$skipped_address") ;;
      cluster.https_address*)
        [ -z "$skipped_address" ] || continue
        parse_own_address
        own_host=${address%:*}
        own_host=${own_host#\[}
        # curl exits with 45 if it cannot bind to the address.
        test_connection own "$address" --interface "host!${own_host%\]}" &
        ;;
      *) [ "$test_count" -gt "$MAX_TESTED_PEERS" ] || test_connection peer "$address" & ;;
    esac
  done <"$parts_dir/addresses" >>"$parts_dir/connectivity"
  wait
  add_part connectivity 0
}

# Reduces `address`, which is the row of cluster.https_address, to its host and port.
parse_own_address() {
  [ "${#address}" -le "$MAX_ADDRESS_BYTES" ] || return 1
  address=${address##*[\", |]}
  # LXD accepts this setting without a port, and then also an IPv6 address without brackets.
  case $address in
    *\] | *[!:]:) address=${address%:}:8443 ;;
    \[*) ;;
    *:*:*) address="[$address]:8443" ;;
    *:*) ;;
    *) address=$address:8443 ;;
  esac
}

# test_connection peer|own ADDRESS CURL_OPTION...
test_connection() {
  test_kind=$1 address=$2 trace_file=$parts_dir/connection-$test_count
  shift 2
  # Port 1 marks a member that is locked out. If its LXD has another port than the default, its host still refuses.
  case $address in *:1) tested_address=${address%:1}:8443 ;; *) tested_address=$address ;; esac
  # Never negotiate HTTP/2. If such a connection is dropped, the daemon logs a line that starts with `http2:`, on which
  # the log filter of most LXD and Incus releases loops forever (canonical/lxd, stripLog).
  timings=$(timeout -k 1 $((CONNECT_TIMEOUT_S + 1)) curl -q -s -v -k -g --noproxy '*' -m "$CONNECT_TIMEOUT_S" "$@" \
    --no-alpn -X OPTIONS --request-target '*' -H "$(printf "Padding: %0${PADDING_BYTES}d" 0)" \
    -o /dev/null -w '%{time_connect} %{time_appconnect}' "https://$tested_address/" 2>"$trace_file" </dev/null)
  curl_code=$? connect_error=-
  # Only the verbose output says why a connection failed.
  if [ "$curl_code" = 7 ] || [ "$curl_code" = 28 ]; then
    while read -r line; do
      case $line in
        *'Connection refused'*) connect_error=refused ;;
        *'No route to host'* | *'is unreachable'*) connect_error=no-route ;;
        *'Resolving timed out'*) connect_error=unresolved ;;
        *'Connected to '* | *'TLS handshake'*) connect_error=no-handshake ;;
      esac
    done <"$trace_file"
  fi
  echo "$test_kind $address $curl_code ${timings:-0 0} $connect_error"
}
