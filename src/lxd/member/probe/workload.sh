# This member's running operations and instances, from the local daemon. Operation metadata and instance configuration
# hold secrets, such as join tokens and cloud-init data, so only the fields that are named here leave the member.
. lib/api.sh
. lib/daemon.sh
. lib/server-info.sh
. probe/frame.sh
. probe/load.sh
. probe/queries.sh
. probe/statuses.sh

collect_workload() {
  if ! read_server_name 2>"$parts_dir/server.err"; then
    add_part server 1
    return 0
  fi
  printf '%s' "$server_name" >"$parts_dir/server"
  add_part server 0
  collect_activity &
  if has_api_extension "$server_info" cluster_links; then
    { request_lxd -f 10 GET /1.0/cluster/links 2>/dev/null | select_json 'metadata/*' >"$parts_dir/links"; add_part links $?; } &
  fi
  request_sql "$(print_workload_sql)" >"$parts_dir/workload" 2>"$parts_dir/workload.err"
  add_part workload $?
  wait
}

# Sets $server_info, $server_name, and $server_name_hex, which is safe inside SQL and JSON. A request would start a
# stopped LXD and hang on a waiting one, so readiness comes first.
read_server_name() {
  (confirm_readiness) >&2 || return 1
  server_info=$(request_lxd -f 10 GET /1.0) || return 1
  read_name_from "$server_info" || { echo 'the daemon reports no usable member name' >&2; return 1; }
}

# Prints the reason if it fails. A burst of load can begin after the load was measured, so it always extends the limits.
# Call it in a subshell.
confirm_readiness() {
  extend_time_limits
  read_unit_state || { echo 'systemd did not answer'; return 1; }
  [ "$state" = active ] || { echo 'the daemon is not ready'; return 1; }
  query_readiness
  case $? in
    0) return 0 ;;
    1) echo 'the daemon is not ready' ;;
    *) echo 'the daemon did not answer' ;;
  esac
  return 1
}

# A snapshot or a copy freezes an instance for a moment. If both readings show that, the operation is among
# those that were listed between them.
collect_activity() {
  collect_statuses statuses
  collect_running_operations
  ! has_unsettled_status || collect_statuses statuses-again
}

# The part `operations` gets one JSON object per line.
collect_running_operations() {
  if print_operation_lists >"$parts_dir/operations" 2>"$parts_dir/operations.err"; then
    add_part operations 0
  else
    : >"$parts_dir/operations"
    add_part operations 1
  fi
}

# LXD before 5.0.3 ignores all-projects, so each project is requested separately. The names in its list are URL-encoded.
print_operation_lists() {
  if has_api_extension "$server_info" operations_get_query_all_projects; then
    print_operation_list all-projects=true
    return
  fi
  request_lxd -f 10 GET /1.0/projects | select_json 'metadata/*' >"$parts_dir/projects" || return 1
  while read -r project_url; do
    print_operation_list "project=${project_url##*/}" || return 1
  done <"$parts_dir/projects"
}

# print_operation_list QUERY_PARAMETER: LXD groups the operations by their status.
print_operation_list() {
  request_lxd -f 10 GET "/1.0/operations?recursion=1&$1" |
    select_json 'metadata/*/*' id class description created_at status_code location \
      resources/instances metadata/entity_url
}

# print_setting_sql KEY: a column with the instance's value of the key, or else that of its profiles or of the server.
print_setting_sql() {
  printf "SUBSTR(COALESCE((%s '%s'), (%s '%s' %s), %s''), 1, 255)" \
    "$INSTANCE_VALUE_SQL" "$1" "$PROFILE_VALUE_SQL" "$1" "$LAST_PROFILE_SQL" "$(print_server_default_sql "$1")"
}

# Only one key has a server default, which MicroCloud turns on. Incus ignores that row in a database that came from LXD.
print_server_default_sql() {
  [ "$CLIENT $1" = 'lxc migration.stateful' ] || return 0
  printf '%s' "(SELECT value FROM config WHERE key = 'instances.migration.stateful'), "
}

# print_devices_sql OWNER: the devices of each `instance` or `profile`, up to the WHERE clause. Of a source, only a prefix
# such as `cloud-init:` is read. `holders` are the members with a custom volume of its name, unless it moves too.
print_devices_sql() {
  device_value="SELECT SUBSTR(value, 1, 255) FROM $1s_devices_config WHERE $1_device_id = devices.id AND key ="
  printf '%s' "SELECT $1_id AS owner, SUBSTR(name, 1, 255) AS name, type, ($device_value 'path') = '/' AS root, \
($device_value 'pool') AS pool, ($device_value 'network') AS network, \
SUBSTR(($device_value 'source'), 1, INSTR(($device_value 'source'), ':')) AS prefix, \
(SELECT GROUP_CONCAT(n.name) FROM storage_volumes v JOIN nodes n ON n.id = v.node_id \
JOIN storage_pools s ON s.id = v.storage_pool_id WHERE v.type = 2 AND s.name = ($device_value 'pool') \
AND INSTR(($device_value 'source') || '/', v.name || '/') = 1 \
AND LOWER(COALESCE(($device_value 'dependent'), '')) NOT IN $TRUE_VALUES_SQL) AS holders, \
CASE ($device_value 'nictype') WHEN 'bridged' THEN ($device_value 'parent') END AS bridge FROM $1s_devices AS devices"
}

# Six statements, in the order that the parser expects. The first also selects the instances that were evacuated from
# this member.
print_workload_sql() {
  own_name="(SELECT name FROM nodes WHERE HEX(name) = '$server_name_hex')"
  own_instances="SELECT instances.id FROM instances JOIN nodes ON nodes.id = node_id WHERE nodes.name = $own_name"
  printf '%s' "SELECT instances.id AS id, projects.name AS project, instances.name AS name, nodes.name AS location, \
instances.type AS type, instances.architecture AS architecture, instances.ephemeral AS ephemeral, \
$(print_setting_sql cluster.evacuate) AS evacuate, $(print_setting_sql migration.stateful) AS stateful, \
$(print_setting_sql boot.autostart) AS autostart, $(print_setting_sql security.protection.start) AS protected, \
$(print_setting_sql security.protection.delete) AS delete_protected, \
(SELECT GROUP_CONCAT(name) FROM instances_backups WHERE instance_id = instances.id) AS backups, \
($INSTANCE_VALUE_SQL 'volatile.last_state.power') AS power, \
($INSTANCE_VALUE_SQL 'volatile.evacuate.origin') AS origin, \
($INSTANCE_VALUE_SQL 'volatile.cluster.group') AS own_group, $(print_setting_sql placement.group) AS placement, \
(SELECT value FROM projects_config WHERE project_id = projects.id AND key = 'restricted.cluster.groups') AS allowed_groups, \
(SELECT GROUP_CONCAT(apply_order || ':' || profile_id) FROM instances_profiles WHERE instance_id = instances.id) \
AS profiles FROM instances JOIN nodes ON nodes.id = instances.node_id \
JOIN projects ON projects.id = instances.project_id \
WHERE nodes.name = $own_name OR ($INSTANCE_VALUE_SQL 'volatile.evacuate.origin') = $own_name \
ORDER BY projects.name, instances.name; \
$(print_devices_sql instance) WHERE instance_id IN ($own_instances); \
$(print_devices_sql profile) WHERE profile_id IN \
(SELECT profile_id FROM instances_profiles WHERE instance_id IN ($own_instances)); \
SELECT name, arch, (SELECT value FROM nodes_config WHERE node_id = nodes.id AND key = 'scheduler.instance') \
AS scheduler, (SELECT GROUP_CONCAT(cluster_groups.name) FROM nodes_cluster_groups \
JOIN cluster_groups ON cluster_groups.id = group_id WHERE node_id = nodes.id) AS member_groups FROM nodes; \
SELECT name, driver FROM storage_pools; \
SELECT networks.name AS name, type, projects.name AS project FROM networks JOIN projects ON projects.id = project_id"
}
