# This member's running operations and instances, from the local daemon. Operation metadata and instance configuration
# hold secrets, such as join tokens and cloud-init data, so only the fields that are named here leave the member.
. lib/daemon.sh
. probe/frame.sh
. probe/queries.sh

# An operation's fields before and after its resources and metadata. Quotes inside a JSON string are escaped, so no
# text can imitate them.
JSON_TEXT='"([^"\\]|\\.)*"'
OPERATION_HEAD="\"id\": *$JSON_TEXT,\\s*\"class\": *$JSON_TEXT,\\s*\"description\": *$JSON_TEXT,\\s*\
\"created_at\": *$JSON_TEXT,\\s*\"updated_at\": *$JSON_TEXT,\\s*\"status\": *$JSON_TEXT,\\s*\"status_code\": *[0-9]+"
OPERATION_TAIL="\"may_cancel\": *(true|false),\\s*\"err\": *$JSON_TEXT,\\s*(\"err_code\": *[0-9]+,\\s*)?\
\"location\": *$JSON_TEXT"

collect_workload() {
  if ! read_server_name 2>"$parts_dir/server.err"; then
    add_part server 1
    return 0
  fi
  printf '%s' "$server_name" >"$parts_dir/server"
  add_part server 0
  collect_running_operations &
  request_lxd /internal/sql "{\"database\":\"global\",\"query\":\"$(print_workload_sql)\"}" \
    >"$parts_dir/workload" 2>"$parts_dir/workload.err"
  add_part workload $?
  wait
}

# request_lxd PATH [POST_BODY]: prints the complete response. It names `local:` because root's default remote may be
# another server.
request_lxd() {
  if command -v curl >/dev/null; then
    timeout -k 1 12 curl -q -sS -f -m 10 --unix-socket "$LXD_SOCKET" ${2:+-d "$2"} "http://lxd$1" </dev/null
  else
    timeout -k 1 12 lxc query --raw ${2:+-X POST -d "$2"} "local:$1" </dev/null
  fi
}

# Sets $server_info, $server_name, and $server_name_hex, which is safe inside SQL and JSON. A request would start a
# stopped LXD and hang on a waiting one, so readiness comes first.
read_server_name() {
  is_ready || { echo 'LXD is not ready' >&2; return 1; }
  server_info=$(request_lxd /1.0) || return 1
  server_name=$(printf '%s' "$server_info" | grep -aoE '"server_name": *"[^"\]+"' | tail -n 1 | cut -d '"' -f 4)
  [ -n "$server_name" ] || { echo 'LXD reports no usable member name' >&2; return 1; }
  server_name_hex=$(printf '%s' "$server_name" | od -An -v -tx1 | tr -d ' \n' | tr a-f A-F)
}

# The part `operations` gets the selected fields of each operation, each group followed by NUL.
collect_running_operations() {
  if print_operation_lists >"$parts_dir/all-operations" 2>"$parts_dir/operations.err"; then
    # A bare "may_cancel" means that an operation has another format than expected, which the parser then rejects.
    grep -aozE "$OPERATION_HEAD|$OPERATION_TAIL|\"may_cancel\": *(true|false)" "$parts_dir/all-operations" \
      >"$parts_dir/operations"
    add_part operations $(($? > 1))
  else
    add_part operations 1
  fi
}

# LXD before 5.0.3 ignores all-projects, so each project is requested separately. The names in its list are URL-encoded.
print_operation_lists() {
  case $server_info in
    *'"operations_get_query_all_projects"'*) request_lxd '/1.0/operations?recursion=1&all-projects=true'; return ;;
  esac
  project_urls=$(request_lxd /1.0/projects) || return 1
  for project_url in $(printf '%s' "$project_urls" | grep -aoE '/1\.0/projects/[A-Za-z0-9%._~-]+'); do
    request_lxd "/1.0/operations?recursion=1&project=${project_url##*/}" || return 1
  done
}

# print_setting_sql KEY: a column with the instance's value of the key, after its profiles are applied.
print_setting_sql() {
  printf "SUBSTR(COALESCE((%s '%s'), (%s '%s' %s), ''), 1, 255)" \
    "$INSTANCE_VALUE_SQL" "$1" "$PROFILE_VALUE_SQL" "$1" "$LAST_PROFILE_SQL"
}

# print_devices_sql OWNER: the devices of each `instance` or `profile`, up to the WHERE clause.
print_devices_sql() {
  device_value="SELECT SUBSTR(value, 1, 255) FROM $1s_devices_config WHERE $1_device_id = devices.id AND key ="
  printf '%s' "SELECT $1_id AS owner, SUBSTR(name, 1, 255) AS name, type, ($device_value 'path') = '/' AS root, \
($device_value 'pool') AS pool, ($device_value 'network') AS network, \
CASE ($device_value 'nictype') WHEN 'bridged' THEN ($device_value 'parent') END AS bridge FROM $1s_devices AS devices"
}

# Six statements, in the order that the parser expects. The first also selects the instances that were evacuated from
# this member.
print_workload_sql() {
  own_name="(SELECT name FROM nodes WHERE HEX(name) = '$server_name_hex')"
  own_instances="SELECT instances.id FROM instances JOIN nodes ON nodes.id = node_id WHERE nodes.name = $own_name"
  project_value='SELECT value FROM projects_config WHERE project_id = projects.id AND key ='
  printf '%s' "SELECT instances.id AS id, projects.name AS project, instances.name AS name, nodes.name AS location, \
instances.type AS type, instances.architecture AS architecture, instances.ephemeral AS ephemeral, \
$(print_setting_sql cluster.evacuate) AS evacuate, $(print_setting_sql migration.stateful) AS stateful, \
$(print_setting_sql boot.autostart) AS autostart, $(print_setting_sql security.protection.start) AS protected, \
$(print_setting_sql boot.host_shutdown_timeout) AS shutdown_timeout, \
($INSTANCE_VALUE_SQL 'volatile.last_state.power') AS power, \
($INSTANCE_VALUE_SQL 'volatile.evacuate.origin') AS origin, \
($project_value 'restricted') AS restricted, ($project_value 'restricted.cluster.groups') AS allowed_groups, \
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
SELECT DISTINCT name, type FROM networks"
}
