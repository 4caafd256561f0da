# The OVN database servers on this host, read through their control sockets.

OVN_TIMEOUT_S=10
MICROOVN_RUN_DIR="$ROOT/var/snap/microovn/common/run/ovn"
OVN_RUN_DIR="$ROOT/var/run/ovn"

# find_ovn_socket DATABASE: sets $ovn_socket and $ovn_client for `nb` or `sb`. Fails if the host has no such server.
find_ovn_socket() {
  ovn_socket="$MICROOVN_RUN_DIR/ovn$1_db.ctl" ovn_client=microovn.ovn-appctl
  [ ! -e "$ovn_socket" ] || return 0
  ovn_socket="$OVN_RUN_DIR/ovn$1_db.ctl" ovn_client=ovn-appctl
  [ -e "$ovn_socket" ]
}

# has_ovn_database DATABASE: the file stays when a server is stopped, unlike its socket.
has_ovn_database() {
  [ -e "$ROOT/var/snap/microovn/common/data/central/db/ovn$1_db.db" ] || [ -e "$ROOT/var/lib/ovn/ovn$1_db.db" ]
}

# print_ovn_status DATABASE: requires find_ovn_socket.
print_ovn_status() {
  if [ "$1" = nb ]; then ovn_schema=OVN_Northbound; else ovn_schema=OVN_Southbound; fi
  timeout -k 1 "$OVN_TIMEOUT_S" "$ovn_client" -t "$ovn_socket" cluster/status "$ovn_schema" </dev/null
}
