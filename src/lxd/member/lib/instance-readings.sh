# Reads the network state of this member's running instances, which Lockstep compares before and after a change. No
# program of an instance is run. Each record is one line, and KEY is the instance's PROJECT:NAME in hexadecimal:
#
#   instance KEY LABEL                  one for each instance that should run, even if nothing else could be read
#   config KEY CHECKSUM JSON            its status, type and UUID. CHECKSUM covers its network devices
#   state KEY JSON                      its PID and its number of processes
#   interface KEY JSON                  one for each interface that has a counterpart on the host
#   sockets KEY PROTOCOL/ADDRESS:PORT…  a container's listening sockets, in the kernel's notation
#   peer KEY yes|no                     whether a connection from a container's network reaches another member
. lib/maintenance.sh
. probe/connectivity.sh

PARALLEL_READINGS=16
# The instances that are left after this time stay unread.
READINGS_LIMIT_S=60
MAX_SOCKETS=500
# A container controls what answers in its network, so the client has no privileges there.
NOBODY_ID=65534

print_instance_readings() {
  read_own_member || refused reason=not-serving
  list_instance_entries || refused reason=no-answer
  find_reachable_peer
  create_parts_dir
  deadline=$(($(date +%s) + READINGS_LIMIT_S)) reading_count=0
  for instance_entry in $instance_entries; do
    case $instance_entry in here:on:* | here:moving:*) select_instance "$instance_entry" ;; *) continue ;; esac
    echo "instance $instance_key $instance_label"
    [ "$(date +%s)" -lt "$deadline" ] || continue
    reading_count=$((reading_count + 1))
    print_instance_reading >"$parts_dir/reading-$reading_count" 2>/dev/null &
    [ $((reading_count % PARALLEL_READINGS)) != 0 ] || wait
  done
  wait
  [ "$reading_count" = 0 ] || cat "$parts_dir"/reading-*
  finish_done
}

# Sets $reachable_peer to the IP address and port of the first other member that this host reaches, or to nothing. A
# container is tested only against that one, so that a member which is down is not held against this host.
find_reachable_peer() {
  reachable_peer=
  command -v curl >/dev/null && command -v nsenter >/dev/null || return 0
  for peer_address in $(print_entries "SELECT address FROM nodes WHERE hex(name)<>'$own_name_hex' ORDER BY id LIMIT 3" \
    "$CLUSTER_ADDRESS_PATTERN"); do
    peer_ip=$(print_peer_ip "$peer_address") || continue
    case $peer_ip in *:*) peer_ip="[$peer_ip]" ;; esac
    reachable_peer=$peer_ip:${peer_address##*:}
    return
  done
}

# print_peer_ip ADDRESS [COMMAND...]: sends the request of the probe's link test, under COMMAND if there is one.
print_peer_ip() {
  peer_url="https://$1/"
  shift
  timeout -k 1 $((CONNECT_TIMEOUT_S + 1)) "$@" curl -q -s -k -g --noproxy '*' -m "$CONNECT_TIMEOUT_S" \
    --no-alpn -X OPTIONS --request-target '*' -o /dev/null -w '%{remote_ip}' "$peer_url"
}

print_instance_reading() {
  call_lxd_api 10 GET "$instance_path$instance_query" || return
  devices_checksum=$(select_json_in "$lxd_response" 'metadata/expanded_devices/*' | grep '"type":"nic"' | cksum)
  instance_fields=$(select_json_in "$lxd_response" metadata status_code type config/volatile.uuid)
  echo "config $instance_key ${devices_checksum%% *} $instance_fields"
  call_lxd_api 10 GET "$instance_path/state$instance_query" || return
  select_json_in "$lxd_response" 'metadata/network/*' hwaddr host_name addresses |
    sed -n "/\"host_name\":\"[^\"]/s/^/interface $instance_key /p"
  echo "state $instance_key $(select_json_in "$lxd_response" metadata pid processes)"
  case $instance_fields in *'"type":"container"'*) ;; *) return ;; esac
  init_pid=$(select_json_in "$lxd_response" metadata/pid)
  case $init_pid in '' | 0 | *[!0-9]*) return ;; esac
  print_listening_sockets
  [ -n "$reachable_peer" ] || return
  print_peer_ip "$reachable_peer" nsenter --net="$PROC/$init_pid/ns/net" -S "$NOBODY_ID" -G "$NOBODY_ID" >/dev/null
  # Other exit codes say nothing about the network. These are curl's for a refusal, a timeout and a broken connection.
  case $? in
    0) echo "peer $instance_key yes" ;;
    7 | 28 | 35 | 52 | 55 | 56) echo "peer $instance_key no" ;;
  esac
}

# Ports from 32768 on are left out, because the kernel assigns them at random. Without IPv6, two of the files are missing.
print_listening_sockets() {
  for protocol in tcp tcp6 udp udp6; do
    sed "s/^/${protocol%6} /" "$PROC/$init_pid/net/$protocol"
  done | awk -v key="$instance_key" -v limit="$MAX_SOCKETS" '
    ($1 $5 == "tcp0A" || $1 $5 == "udp07") && $3 ~ /:[0-7]...$/ && !seen[$1 $3]++ && count++ < limit {
      sockets = sockets " " $1 "/" $3
    }
    END { if (NR > 0) print "sockets " key sockets }'
}
