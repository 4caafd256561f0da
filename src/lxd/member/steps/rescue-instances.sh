# Moves instances on shared storage from a dead member to this one. LXD only changes their records and assumes that they
# are not running, so the dead member is checked for signs of life before each move.
#
#   node=ID           the dead member's row in the nodes table
#   instances=ID,...  the instances to move
#   start=ID,...      those to start afterward. Only an instance that this run has moved is started
#   backups=ID,...    those whose backup records to delete first. LXD does not move an instance that has backups, and
#                     cannot delete them through the API, because their files are on the dead member
#   host=STATE        why the dead member's host may refuse connections: it is `fenced`, or it is `rejecting` and may still
#                     run the instances. They then get boot.autostart=false, or LXD's next start would start them here
. lib/dead-member.sh
. lib/member-state.sh
. lib/removal-job.sh

MAX_RESCUED_INSTANCES=2000

define_rescue_instances() {
  describe disaster change
  required run is_run_id; run_id=$value
  required node is_row_id; dead_id=$value
  required instances is_list_of "$MAX_RESCUED_INSTANCES" is_row_id; rescue_ids=$value
  optional start is_list_of "$MAX_RESCUED_INSTANCES" is_row_id; start_ids=$value
  optional backups is_list_of "$MAX_RESCUED_INSTANCES" is_row_id; backup_owner_ids=$value
  optional host is_one_of fenced rejecting; dead_host=$value
  job_reason=operation-running
}

run_rescue_instances() { start_removal_job rescue_all_instances; }

check_rescue_instances() { check_removal_job; }

# One instance that fails does not keep the others from being rescued. The result has the first error.
rescue_all_instances() {
  read_own_member || end_removal_job failed reason=not-serving
  unmoved_labels='' stopped_labels='' first_error=''
  for rescue_id in $(printf '%s' "$rescue_ids" | tr , ' '); do
    select_rescued_instance
    if [ "$instance_place" = shared ] && ! move_instance_here; then
      unmoved_labels="$unmoved_labels,$instance_label" first_error=${first_error:-$lxd_error}
    elif [ "$instance_place" = local ]; then
      unmoved_labels="$unmoved_labels,$instance_label"
    elif ! start_rescued_instance; then
      stopped_labels="$stopped_labels,$instance_label" first_error=${first_error:-$lxd_error}
    fi
  done
  [ -n "$unmoved_labels$stopped_labels" ] || end_removal_job 'done'
  if [ -n "$unmoved_labels" ]; then rescue_reason=rescue-failed; else rescue_reason=not-running; fi
  end_removal_job failed "reason=$rescue_reason" ${first_error:+"$(print_error_values "$first_error")"} \
    ${unmoved_labels:+"$(print_label_value unmoved "$unmoved_labels")"} \
    ${stopped_labels:+"$(print_label_value stopped "$stopped_labels")"}
}

# Selects the instance $rescue_id. Its place is `shared` or `local`, by its storage, if it is on the dead member, `here`
# if it is on this one, and otherwise `other`. A volume on shared storage belongs to no member.
select_rescued_instance() {
  rescue_entry=$(print_entries "SELECT CASE WHEN hex(n.name)='$own_name_hex' THEN 'here' WHEN n.id!=$dead_id THEN 'other' \
WHEN EXISTS (SELECT 1 FROM storage_volumes WHERE project_id=p.id AND name=i.name AND node_id IS NULL \
AND type IN ($INSTANCE_VOLUME_TYPES)) THEN 'shared' ELSE 'local' END || ':any:' || hex(p.name) || ':' || hex(i.name) || ':' || \
CASE p.name WHEN 'default' THEN '' ELSE p.name || '/' END || i.name AS entry \
FROM instances i JOIN projects p ON p.id=i.project_id JOIN nodes n ON n.id=i.node_id WHERE i.id=$rescue_id" \
    '(here|other|shared|local):any:[0-9A-F]+:[0-9A-F]+:[A-Za-z0-9./_-]*') || end_removal_job failed reason=no-answer
  select_instance "${rescue_entry:-other:any:::}"
}

move_instance_here() {
  is_member_silent "$dead_id" "$dead_host" || end_removal_job failed "reason=$life_sign"
  close_ovn_connections "${row_address%:*}"
  echo "$rescue_id" >>"$job_path.moved" || end_removal_job failed reason=write
  case ",$backup_owner_ids," in *",$rescue_id,"*)
    send_sql "DELETE FROM instances_backups WHERE instance_id=$rescue_id" || end_removal_job failed reason=no-answer ;;
  esac
  if [ "$dead_host" = rejecting ]; then
    send_sql "INSERT OR REPLACE INTO instances_config (instance_id, key, value) VALUES ($rescue_id, 'boot.autostart', 'false')" ||
      end_removal_job failed reason=no-answer
  fi
  percent_encode_hex "$own_name_hex"
  # LXD 5.0 requires the name. It allows only letters, digits and hyphens in one, so the label's last part is exact.
  run_lxd_operation POST "$instance_path$instance_query&target=$percent_encoded" \
    "{\"name\":\"${instance_label##*/}\",\"migration\":true,\"live\":false}" || return 1
  select_rescued_instance
  [ "$instance_place" = here ]
}

# close_ovn_connections HOST: Incus keeps its connection to an OVN database on a dead host, and an instance's start then
# hangs until TCP gives up after 15 minutes (lxc/incus#3671). Once that is closed, Incus connects to another server.
close_ovn_connections() {
  [ -e "$ROOT/run/openvswitch" ] && [ -n "$1" ] || return 0
  timeout -k 1 5 ss -t -K dst "$1" '( dport = :6641 or dport = :6642 )' >/dev/null 2>&1
}

start_rescued_instance() {
  case $instance_place:,$start_ids, in here:*",$rescue_id,"*) ;; *) return 0 ;; esac
  grep -qsx "$rescue_id" "$job_path.moved" || return 0
  read_instance_status || return 1
  [ "$instance_status" = stopped ] || return 0
  is_member_silent "$dead_id" "$dead_host" || end_removal_job failed "reason=$life_sign"
  run_lxd_operation PUT "$instance_path/state$instance_query" '{"action":"start"}' && read_instance_status &&
    [ "$instance_status" = running ]
}
