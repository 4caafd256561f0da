# What the cluster knows about a member that is to be removed, and the records that its removal deletes. The queries
# return words of fixed fields with names in hexadecimal, so that no name can imitate a field or reach the shell.
. lib/maintenance.sh
. probe/connectivity.sh

ADDRESS_CHARACTERS='[][A-Za-z0-9.:_-]'
DEFAULT_OFFLINE_THRESHOLD_S=20
# Lockstep lists at most 20,000 records, and one more shows that the list is incomplete.
MAX_LISTED_RECORDS=20001
# The types of storage volumes are not those of instances: 0 is a container's, 1 an image's and 3 a virtual machine's.
INSTANCE_VOLUME_TYPES='0, 3'
CUSTOM_VOLUME_TYPE=2

is_row_id() { is_integer 1 999999999; }

# read_member_row CONDITION: sets $row_entry to `row:ID:AGE:THRESHOLD:NAME:ADDRESS` and the variables below to its
# fields, or empties it if there is no such row. The leader evaluates the query, so the age of the heartbeat is measured
# with the clock that wrote it. An unreadable heartbeat has the age 0.
read_member_row() {
  row_entry=$(print_entries "SELECT 'row:' || id || ':' || \
COALESCE(MAX(0, strftime('%s', 'now') - strftime('%s', heartbeat)), 0) || ':' || \
COALESCE((SELECT CAST(value AS INTEGER) FROM config WHERE key='cluster.offline_threshold'), \
$DEFAULT_OFFLINE_THRESHOLD_S) || ':' || hex(name) || ':' || address AS entry FROM nodes WHERE $1" \
    "row:[0-9]+:[0-9]+:[0-9]+:[0-9A-F]+:$ADDRESS_CHARACTERS*") || return 1
  row_fields=${row_entry#row:}
  row_id=${row_fields%%:*} row_fields=${row_fields#*:}
  row_age=${row_fields%%:*} row_fields=${row_fields#*:}
  row_threshold=${row_fields%%:*} row_fields=${row_fields#*:}
  row_name_hex=${row_fields%%:*} row_address=${row_fields#*:}
}

# print_port_state ADDRESS: prints `answers`, `refused`, `silent` or `unknown`. $parts_dir must be a private directory.
print_port_state() (
  test_count=port
  command -v curl >/dev/null && [ "${#1}" -le "$MAX_ADDRESS_BYTES" ] &&
    printf '%s\n' "$1" | grep -qxE "$CLUSTER_ADDRESS_PATTERN" || { echo unknown; exit; }
  # shellcheck disable=SC2046 # The line is split on purpose, and `set -f` prevents wildcard expansion.
  set -f && set -- $(test_connection peer "$1")
  case $3:$4:$6 in
    0:* | 90:* | *:*[1-9]*:* | *:no-handshake) echo answers ;;
    7:*:refused) echo refused ;;
    6:* | 7:*:no-route | 28:*) echo silent ;;
    *) echo unknown ;;
  esac
)

# is_member_silent ROW_ID MAY_REFUSE: tests that LXD counts the member as offline and that its cluster port does not
# answer. A refused connection counts as an answer if MAY_REFUSE is empty. Otherwise it sets $life_sign to the reason.
is_member_silent() {
  life_sign=no-answer
  read_member_row "id=$1" || return 1
  life_sign=member-gone
  [ -n "$row_entry" ] || return 1
  life_sign=member-heartbeat
  [ "$row_age" -gt "$row_threshold" ] || return 1
  case $(print_port_state "$row_address") in
    silent) return 0 ;;
    refused)
      [ -z "$2" ] || return 0
      life_sign=host-answers
      ;;
    answers) life_sign=member-answers ;;
    *) life_sign=port-unknown ;;
  esac
  return 1
}

# print_record_sql KIND OWNER PLACE NAME: the start of a query for one kind of record. The table `p` is its project.
print_record_sql() {
  printf '%s' "SELECT 'record:$1:' || $2 || ':' || hex(p.name) || ':' || hex($3) || ':' || hex($4) AS entry"
}

# print_member_records ROW_ID: prints the records that removing the member deletes, sorted:
#
#   record:KIND:OWNER:PROJECT:PLACE:NAME
#
# OWNER is the ID of the instance to which the record belongs, or 0. PLACE is a storage pool, a network or the alias of
# an image. The volumes of instances are not listed separately.
print_member_records() {
  of_instances="JOIN projects p ON p.id=i.project_id WHERE i.node_id=$1"
  of_pools="JOIN storage_pools s ON s.id=v.storage_pool_id JOIN projects p ON p.id=v.project_id WHERE v.node_id=$1"
  of_networks="JOIN networks n ON n.id=f.network_id JOIN projects p ON p.id=n.project_id WHERE f.node_id=$1"
  image_alias='(SELECT MIN(name) FROM images_aliases WHERE image_id=m.id)'
  records_sql="$(print_record_sql instance i.id "''" i.name) FROM instances i $of_instances \
UNION ALL $(print_record_sql instance-snapshot i.id "''" "i.name || '/' || c.name") \
FROM instances_snapshots c JOIN instances i ON i.id=c.instance_id $of_instances \
UNION ALL $(print_record_sql instance-backup i.id "''" c.name) \
FROM instances_backups c JOIN instances i ON i.id=c.instance_id $of_instances \
UNION ALL $(print_record_sql volume 0 s.name v.name) FROM storage_volumes v $of_pools AND v.type=$CUSTOM_VOLUME_TYPE \
UNION ALL $(print_record_sql volume-snapshot 0 s.name "v.name || '/' || c.name") \
FROM storage_volumes_snapshots c JOIN storage_volumes v ON v.id=c.storage_volume_id $of_pools AND v.type=$CUSTOM_VOLUME_TYPE \
UNION ALL $(print_record_sql volume-backup 0 s.name c.name) \
FROM storage_volumes_backups c JOIN storage_volumes v ON v.id=c.storage_volume_id $of_pools AND v.type=$CUSTOM_VOLUME_TYPE \
UNION ALL $(print_record_sql image 0 "$image_alias" m.fingerprint) \
FROM images m JOIN projects p ON p.id=m.project_id WHERE m.id IN (SELECT image_id FROM images_nodes WHERE node_id=$1) \
AND m.id NOT IN (SELECT image_id FROM images_nodes WHERE node_id!=$1) \
UNION ALL $(print_record_sql forward 0 n.name f.listen_address) FROM networks_forwards f $of_networks"
  # LXD 5.0 has neither buckets nor load balancers.
  optional_tables=$(print_entries "SELECT 'table:' || name AS entry FROM sqlite_master \
WHERE name IN ('storage_buckets', 'networks_load_balancers')" 'table:[a-z_]+') || return 1
  case $optional_tables in *storage_buckets*)
    records_sql="$records_sql UNION ALL $(print_record_sql bucket 0 s.name v.name) FROM storage_buckets v $of_pools" ;;
  esac
  case $optional_tables in *networks_load_balancers*)
    records_sql="$records_sql UNION ALL $(print_record_sql load-balancer 0 n.name f.listen_address) \
FROM networks_load_balancers f $of_networks" ;;
  esac
  print_entries "$records_sql ORDER BY entry LIMIT $MAX_LISTED_RECORDS" 'record:[a-z-]+:[0-9]+(:[0-9A-F]*){3}'
}

# Prints the addresses in this member's copy of the raft configuration, each as `raft:ADDRESS`.
print_raft_addresses() {
  call_lxd_api 10 POST /internal/sql \
    "{\"database\":\"local\",\"query\":\"SELECT 'raft:' || address AS entry FROM raft_nodes\"}" || return 1
  select_json_in "$lxd_response" 'metadata/Results/0/rows/*/0' | grep -aoE "raft:$ADDRESS_CHARACTERS+"
}

# Prints the addresses of the raft configuration that no row of the nodes table has.
print_orphaned_addresses() {
  raft_entries=$(print_raft_addresses) &&
    row_addresses=$(print_entries "SELECT 'raft:' || address AS entry FROM nodes" "raft:$ADDRESS_CHARACTERS+") &&
    [ -n "$row_addresses" ] || return 1
  printf '%s\n' "$raft_entries" | grep -vxF "$row_addresses" | cut -d : -f 2-
}
