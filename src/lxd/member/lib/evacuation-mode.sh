# Makes an evacuation stop instances on this member instead of moving them. $stop_scope is `all`, `local` for those on
# local storage, or empty for none.
#
# The request's mode `stop` applies to every instance, and LXD 5.0.2 ignores it. Where it does not fit, the instances get
# cluster.evacuate=stop until the request has ended. The same change saves their own value in $SAVED_MODE_KEY, so it follows
# an instance that a user renames or moves, and the next evacuation or restore can revert it after a power loss.
#
# In any mode, older daemons crash on an instance with cluster.evacuate=auto and a disk without a pool, so such an instance
# gets the setting too. A host path keeps it from moving even on shared storage.
. lib/concurrent-work.sh
. probe/queries.sh
. probe/workload.sh

SAVED_MODE_KEY=user.lockstep.evacuate
MAX_OVERRIDE_PASSES=5

EVACUATE_MODE_SQL="COALESCE(($INSTANCE_VALUE_SQL 'cluster.evacuate'), \
($PROFILE_VALUE_SQL 'cluster.evacuate' $LAST_PROFILE_SQL), 'auto')"
# A volume on shared storage belongs to no member.
IS_SHARED_SQL="EXISTS (SELECT 1 FROM storage_volumes v WHERE v.name = instances.name \
AND v.project_id = instances.project_id AND v.type IN (0, 3) AND v.node_id IS NULL)"

# print_poolless_sql CONDITION: whether the instance has the mode `auto` and a disk (type 2) without a pool, which meets
# the condition. Of the devices with one name, its own counts, or else that of its last profile.
print_poolless_sql() {
  printf '%s' "$EVACUATE_MODE_SQL = 'auto' AND EXISTS (SELECT 1 FROM (SELECT type, pool, prefix, MAX(priority) FROM ( \
SELECT *, 1000000 AS priority FROM ($(print_devices_sql instance)) WHERE owner = instances.id \
UNION ALL SELECT inherited.*, apply_order FROM ($(print_devices_sql profile)) AS inherited \
JOIN instances_profiles ON profile_id = owner WHERE instance_id = instances.id) GROUP BY name) \
WHERE type = 2 AND pool IS NULL AND $1)"
}

# list_mode_entries CONDITION: sets $mode_entries to a word for each instance that meets it, for `select_instance`:
#
#   OWN_MODE:SAVED_MODE:PROJECT:NAME:LABEL
#
# A mode that is not set is `unset`.
list_mode_entries() {
  mode_entries=$(print_entries "SELECT 'mode:' || COALESCE(($INSTANCE_VALUE_SQL 'cluster.evacuate'), 'unset') || ':' || \
COALESCE(($INSTANCE_VALUE_SQL '$SAVED_MODE_KEY'), 'unset') || ':' || $INSTANCE_NAMES_SQL AS entry \
FROM instances JOIN projects p ON p.id = instances.project_id JOIN nodes n ON n.id = instances.node_id WHERE $1" \
    'mode:[a-z-]+:[a-z-]+:[0-9A-F]+:[0-9A-F]+:[A-Za-z0-9./_-]*') || return 1
  mode_entries=$(printf '%s\n' "$mode_entries" | cut -d : -f 2-)
}

# Sets $state_mode for the request that follows at once. If it fails, $overridden_labels has the instances that would
# still be moved.
keep_instances_in_place() {
  state_mode='' overridden_labels=''
  [ -n "$stop_scope" ] || return 0
  call_lxd_api 10 GET /1.0 || return 1
  scope_condition=
  [ "$stop_scope" = all ] || scope_condition="AND (NOT $IS_SHARED_SQL OR $(print_poolless_sql "prefix NOT GLOB '[a-z]*'"))"
  if has_api_extension "$lxd_response" clustering_evacuation_mode; then
    list_mode_exceptions || return 1
    [ -n "$mode_entries" ] || state_mode=stop scope_condition="AND $(print_poolless_sql 1)"
  fi
  change_modes override_mode "hex(n.name) = '$own_name_hex' AND $EVACUATE_MODE_SQL NOT LIKE '%stop' $scope_condition"
}

# Lists the instances that the mode `stop` would harm: those that should move, and those that stop in a way of their own.
list_mode_exceptions() {
  mode_entries=
  [ "$stop_scope" = local ] || return 0
  list_mode_entries "hex(n.name) = '$own_name_hex' AND $EVACUATE_MODE_SQL != 'stop' \
AND ($IS_SHARED_SQL OR $EVACUATE_MODE_SQL LIKE '%-stop')"
}

# Reverts the settings of all instances in the cluster. If it fails, $overridden_labels has those that are left.
revert_mode_overrides() {
  change_modes revert_mode "($INSTANCE_VALUE_SQL '$SAVED_MODE_KEY') IS NOT NULL"
}

# change_modes FUNCTION CONDITION: calls the function for each instance, until none meets the condition. Users can add
# instances meanwhile, and an instance that is busy rejects the change.
change_modes() {
  override_passes=0 overridden_labels='' override_error=''
  while list_mode_entries "$2"; do
    overridden_labels=$(printf '%s\n' "$mode_entries" | awk -F : 'NF { printf ",%s", $NF }')
    [ -n "$mode_entries" ] || return 0
    [ "$override_passes" -lt "$MAX_OVERRIDE_PASSES" ] || break
    override_passes=$((override_passes + 1))
    # A change writes the whole configuration back, and would undo what a stop or a start in progress records.
    await_instance_operations
    for mode_entry in $mode_entries; do
      select_instance "$mode_entry"
      saved_mode=${mode_entry#*:}
      "$1" "${mode_entry%%:*}" "${saved_mode%%:*}" || override_error=$lxd_error
    done
  done
  lxd_error=$override_error
  return 1
}

# override_mode OWN_MODE
override_mode() { set_instance_config cluster.evacuate stop "$SAVED_MODE_KEY" "$1"; }

# revert_mode OWN_MODE SAVED_MODE: keeps a value that a user has set meanwhile.
revert_mode() {
  if [ "$1" = stop ]; then
    set_instance_config cluster.evacuate "${2#unset}" "$SAVED_MODE_KEY" ''
  else
    set_instance_config "$SAVED_MODE_KEY" ''
  fi
}
