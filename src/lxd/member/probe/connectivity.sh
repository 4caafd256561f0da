# Tests whether this member can connect to the cluster addresses in its local database, and whether it still has its own
# address. The addresses never come from the caller. Each test is one unauthenticated request for `/`, whose response is
# discarded, so the peer's certificate is not verified.
#
# The part `connectivity` has one line per test: `peer|own ADDRESS EXIT_CODE TCP_SECONDS TLS_SECONDS ERROR`.
. lib/json.sh
. probe/frame.sh

CLUSTER_ADDRESS_PATTERN='(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9][A-Za-z0-9.-]*):[0-9]{1,5}'
MAX_TESTED_PEERS=16
# A host name with its port and the setting's name. GNU grep is slow with such a bound in a pattern.
MAX_ADDRESS_BYTES=300
# Long enough for one lost SYN packet, which is sent again after one second.
CONNECT_TIMEOUT_S=2

# lists_offline_member: tests whether the daemon's list of cluster members has one that is offline.
lists_offline_member() {
  [ -s "$parts_dir/members" ] || return 1
  case $(select_json 'metadata/*/status' <"$parts_dir/members") in *Offline*) ;; *) return 1 ;; esac
}

# The local tables must have been collected, either live or from disk.
collect_connectivity() {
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
  test_count=0
  while read -r address; do
    [ "${#address}" -le "$MAX_ADDRESS_BYTES" ] || continue
    test_count=$((test_count + 1))
    case $address in
      cluster.https_address*)
        address=${address##*[\", |]}
        # LXD accepts this setting without a port, and then also an IPv6 address without brackets.
        case $address in
          *\] | *[!:]:) address=${address%:}:8443 ;;
          \[*) ;;
          *:*:*) address="[$address]:8443" ;;
          *:*) ;;
          *) address=$address:8443 ;;
        esac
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

# test_connection peer|own ADDRESS CURL_OPTION...
test_connection() {
  test_kind=$1 address=$2 trace_file=$parts_dir/connection-$test_count
  shift 2
  # Port 1 marks a member that is locked out. If its LXD has another port than the default, its host still refuses.
  case $address in *:1) tested_address=${address%:1}:8443 ;; *) tested_address=$address ;; esac
  timings=$(timeout -k 1 $((CONNECT_TIMEOUT_S + 1)) curl -q -s -v -k -g --noproxy '*' -m "$CONNECT_TIMEOUT_S" "$@" \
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
