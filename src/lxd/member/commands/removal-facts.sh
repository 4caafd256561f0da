# Reports what decides whether a member may be removed, and what its removal deletes. It answers in the probe's output
# format and changes nothing. The part `removal` has one entry per line:
#
#   row:ID:AGE:THRESHOLD:NAME:ADDRESS                     the member's row, if it has one
#   port:STATE:ADDRESS                                    for that row, or else for each raft entry without a row
#   record:...                                            see lib/dead-member.sh
#   instance:ID:ARCH:POWER:VOLUME:DRIVER:GROUPS           each of its instances
#   member:NAME:AGE:ARCH:INSTANCES:SCHEDULER:GROUPS       each member of the cluster
#   microcloud:COUNT                                      how many `user.microcloud` settings there are
#
#   name-hex=HEX  the member's name in hexadecimal. Only addresses from LXD's database are tested
. lib/dead-member.sh
. lib/listing.sh

define_removal_facts() {
  describe none read
  required nonce is_nonce; nonce=$value
  required name-hex is_hex_name; dead_name_hex=$value
}

is_hex_name() {
  case $value in *[!0-9A-F]*) return 1 ;; esac
  [ "${#value}" -le 2048 ]
}

run_removal_facts() {
  serve_listing collect_removal_facts
}

collect_removal_facts() {
  require_online || return 0
  if print_removal_facts >"$parts_dir/removal" 2>"$parts_dir/error"; then add_part removal 0; else add_part error 1; fi
}

print_removal_facts() {
  read_member_row "hex(name)='$dead_name_hex'" || return 1
  if [ -n "$row_entry" ]; then
    printf '%s\nport:%s:%s\n' "$row_entry" "$(print_port_state "$row_address")" "$row_address"
    print_member_records "$row_id" && print_dead_instances "$row_id" || return 1
  else
    orphaned_addresses=$(print_orphaned_addresses) || return 1
    printf '%s\n' "$orphaned_addresses" | head -n "$MAX_TESTED_PEERS" | while read -r orphan; do
      [ -z "$orphan" ] || printf 'port:%s:%s\n' "$(print_port_state "$orphan")" "$orphan"
    done
  fi
  print_entries "SELECT 'member:' || hex(n.name) || ':' || \
COALESCE(MAX(0, strftime('%s', 'now') - strftime('%s', heartbeat)), 0) || ':' || arch || ':' || \
(SELECT COUNT(*) FROM instances WHERE node_id=n.id) || ':' || \
hex((SELECT value FROM nodes_config WHERE node_id=n.id AND key='scheduler.instance')) || ':' || \
hex((SELECT GROUP_CONCAT(g.name) FROM nodes_cluster_groups JOIN cluster_groups g ON g.id=group_id WHERE node_id=n.id)) \
AS entry FROM nodes n UNION ALL SELECT 'microcloud:' || ((SELECT COUNT(*) FROM config WHERE key='user.microcloud') + \
(SELECT COUNT(*) FROM nodes_config WHERE key='user.microcloud'))" \
    'member:[0-9A-F]+(:[0-9]+){3}(:[0-9A-F]*){2}|microcloud:[0-9]+'
}

# print_local_disks_sql OWNER ROW_ID: the disks of each `instance` or `profile` that attach a volume of the member.
# In Incus, the source can also be a path inside the volume.
print_local_disks_sql() {
  printf '%s' "SELECT d.$1_id AS owner, d.name AS name FROM $1s_devices d \
JOIN $1s_devices_config dp ON dp.$1_device_id=d.id AND dp.key='pool' \
JOIN $1s_devices_config ds ON ds.$1_device_id=d.id AND ds.key='source' JOIN storage_pools s ON s.name=dp.value \
JOIN storage_volumes v ON v.storage_pool_id=s.id AND v.name=SUBSTR(ds.value, 1, INSTR(ds.value || '/', '/') - 1) \
AND v.type=$CUSTOM_VOLUME_TYPE AND v.node_id=$2"
}

# print_dead_instances ROW_ID: POWER is 1 if the instance was last recorded as running, and VOLUME if it attaches a
# volume that is lost with the member. DRIVER is set only for shared storage, and GROUPS for a restricted project.
# The last field is 1 for a virtual machine.
print_dead_instances() {
  print_entries "SELECT 'instance:' || i.id || ':' || i.architecture || ':' || EXISTS (SELECT 1 FROM instances_config \
WHERE instance_id=i.id AND key='volatile.last_state.power' AND value='RUNNING') || ':' || \
(i.id IN (SELECT owner FROM ($(print_local_disks_sql instance "$1"))) OR \
i.id IN (SELECT a.instance_id FROM ($(print_local_disks_sql profile "$1")) l \
JOIN instances_profiles a ON a.profile_id=l.owner \
WHERE l.name NOT IN (SELECT name FROM instances_devices WHERE instance_id=a.instance_id))) || ':' || \
hex(r.driver) || ':' || hex((SELECT value FROM projects_config WHERE project_id=i.project_id \
AND key='restricted.cluster.groups' AND project_id IN (SELECT project_id FROM projects_config WHERE key='restricted' \
AND LOWER(value) IN ('true', '1', 'yes', 'on')))) || ':' || i.type AS entry FROM instances i \
LEFT JOIN (SELECT v.project_id, v.name, MIN(s.driver) AS driver FROM storage_volumes v \
JOIN storage_pools s ON s.id=v.storage_pool_id WHERE v.node_id IS NULL AND v.type IN ($INSTANCE_VOLUME_TYPES) \
GROUP BY v.project_id, v.name) r ON r.project_id=i.project_id AND r.name=i.name \
WHERE i.node_id=$1 LIMIT $MAX_LISTED_RECORDS" 'instance(:[0-9]+){4}(:[0-9A-F]*){2}:[0-9]+'
}
