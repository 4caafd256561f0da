# The health of Ceph and OVN. A host without them starts no process for this. Neither client may hold up the probe, so
# both get a short limit, and Ceph's client, which costs more than the rest of the probe, runs on one member only.
. lib/ceph.sh
. lib/ovn.sh
. probe/frame.sh

has_ceph_client() { [ -e "$ROOT/etc/ceph/ceph.conf" ] || [ -e "$ROOT/snap/microceph" ]; }

# Requires the answers of a daemon that is ready.
collect_ceph_health() {
  grep -qs '"ceph[a-z]*"' "$parts_dir/resources" && is_database_leader || return 0
  CEPH_TIMEOUT_S=$((4 + extra_s))
  call_ceph health -f json >"$parts_dir/ceph-health" 2>"$parts_dir/ceph-health.err"
  add_part ceph-health $?
}

is_database_leader() {
  own_name=$(select_json server_name <"$parts_dir/api-fields") &&
    select_json 'metadata/*' server_name roles <"$parts_dir/members" | grep -F "\"$own_name\"," | grep -q database-leader
}

start_ovn_queries() {
  OVN_TIMEOUT_S=$((2 + extra_s))
  for ovn_database in nb sb; do
    if find_ovn_socket "$ovn_database"; then collect_ovn "$ovn_database" & fi
  done
}

# collect_ovn DATABASE: the part is empty if the host has no server for the database. The output goes through a pipe,
# because AppArmor can keep a confined client from writing to an inherited file.
collect_ovn() {
  find_ovn_socket "$1" || { add_part "ovn-$1" 0; return 0; }
  ovn_output=$(print_ovn_status "$1" 2>&1) && [ -n "$ovn_output" ]
  add_part "ovn-$1" $?
  printf '%s\n' "${ovn_output:-the OVN client printed nothing}" >"$parts_dir/ovn-$1"
}
