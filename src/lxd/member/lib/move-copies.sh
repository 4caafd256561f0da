# Deletes the temporary copies that LXD 5.0 leaves if an instance is started while it is moved.
. lib/maintenance.sh
. probe/queries.sh

# LXD 5.0 moves an instance by copying it to a temporary name. Sets $move_copies to the entries of such copies.
list_move_copies() {
  list_instance_entries || return 1
  move_copies=$(printf '%s\n' "$instance_entries" | grep -E '[:/]lxd-move-of-[0-9a-f-]{36}$')
  [ $? -le 1 ]
}

# If a user starts an instance while LXD 5.0 copies it, LXD keeps the original and the copy, which blocks every later
# move of it. This deletes the copy if the original that has its UUID is running.
delete_needless_copy() {
  case $request_error in *'delete instance API request: Instance is running') ;; *) return 1 ;; esac
  copy_uuid=${1##*lxd-move-of-}
  select_instance "$1"
  count_rows instances_config "key='volatile.uuid' AND value='$copy_uuid' AND instance_id IN \
(SELECT id FROM instances WHERE name NOT LIKE 'lxd-move-of-%')" && [ "$row_count" = 1 ] || return 1
  run_lxd_operation DELETE "$instance_path$instance_query"
}

# Sets $cluster_copies to the entries of such copies on all members, which includes those of users' moves.
list_cluster_copies() {
  cluster_copies=$(print_entries "SELECT 'copy:off:' || $INSTANCE_NAMES_SQL AS entry FROM instances \
JOIN projects p ON p.id = instances.project_id WHERE instances.name LIKE 'lxd-move-of-%'" \
    'copy:off:[0-9A-F]+:[0-9A-F]+:[A-Za-z0-9./_-]*lxd-move-of-[0-9a-f-]{36}')
}

# delete_foiled_copies EARLIER_COPIES LABELS: a restore's start makes a user's move fail. The copy is recorded as running,
# so the next boot or restore of its member would run the instance twice. This deletes each new copy whose original has
# one of the labels and runs here, and adds it to $deleted_labels. The moves of those instances must have ended. Returns 2
# if a deletion fails.
delete_foiled_copies() {
  list_cluster_copies || return 1
  for copy_entry in $cluster_copies; do
    case $1 in *"$copy_entry"*) continue ;; esac
    original_entry=$(print_entries "SELECT 'original:on:' || $INSTANCE_NAMES_SQL AS entry FROM instances \
JOIN projects p ON p.id = instances.project_id JOIN nodes n ON n.id = instances.node_id WHERE hex(n.name) = '$own_name_hex' \
AND instances.name NOT LIKE 'lxd-move-of-%' AND ($INSTANCE_VALUE_SQL 'volatile.uuid') = '${copy_entry##*lxd-move-of-}' LIMIT 1" \
      'original:on:[0-9A-F]+:[0-9A-F]+:[A-Za-z0-9./_-]*') || return 1
    [ -n "$original_entry" ] && printf '%s\n' "$2" | grep -qxF "${original_entry##*:}" || continue
    select_instance "$original_entry"
    read_instance_status || return 1
    [ "$instance_status" = running ] || continue
    select_instance "$copy_entry"
    run_lxd_operation DELETE "$instance_path$instance_query" || return 2
    deleted_labels="$deleted_labels,$instance_label"
  done
}
