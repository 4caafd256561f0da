# What the steps of an evacuation, a restore and a reboot share: requests to the local LXD, this member's row in the
# nodes table, and the instances that belong to it. The steps act only on the member on which they run, so none of them
# takes a member's name for a change.
. lib/api.sh
. lib/daemon.sh
. lib/polled-step.sh
. lib/server-info.sh
. lib/sql.sh

MAINTENANCE_DIR="$LOCKSTEP_DIR/maintenance"
STATUS_WAIT_SECONDS=5
# The end of an entry for `select_instance`, from the tables `instances` and `projects p`.
INSTANCE_NAMES_SQL="hex(p.name) || ':' || hex(instances.name) || ':' || \
CASE p.name WHEN 'default' THEN '' ELSE p.name || '/' END || instances.name"

# call_lxd_api SECONDS METHOD PATH [BODY]: sets $lxd_response to LXD's JSON. Returns 1 and sets $lxd_error if the
# request or the operation that it describes has failed, and 2 after the time limit.
call_lxd_api() {
  lxd_response=$(request_lxd "$@" 2>&1)
  request_status=$? lxd_error=
  case $request_status in
    0) ;;
    28 | 124 | 125 | 137) lxd_error='LXD did not respond in time'; return 2 ;;
    *) lxd_error=${lxd_response#Error: }; return 1 ;;
  esac
  lxd_error=$(select_json_in "$lxd_response" error)
  case $lxd_error:$3 in :/1.0/operations/*/wait*) lxd_error=$(select_json_in "$lxd_response" metadata/err) ;; esac
  [ -z "$lxd_error" ]
}

# run_lxd_operation METHOD PATH BODY: sends a request and waits for its operation. It succeeds if LXD has already
# forgotten the operation, because the caller checks the effect. $is_confirmed says whether LXD reported the success.
run_lxd_operation() {
  is_confirmed=no
  call_lxd_api 60 "$@" || return 1
  operation_id=$(select_json_in "$lxd_response" metadata/id | grep -xE '[0-9a-f-]{36}')
  [ -n "$operation_id" ] || { lxd_error='LXD did not start an operation'; return 1; }
  missed_answers=0
  while [ "$missed_answers" -lt 3 ]; do
    call_lxd_api 30 GET "/1.0/operations/$operation_id/wait?timeout=-1"
    case $?:$lxd_error in
      0:*) is_confirmed=yes; return 0 ;;
      '1:Operation not found' | '1:not found' | '1:Not Found') lxd_error=; return 0 ;;
      1:*) return 1 ;;
    esac
    if is_ready; then missed_answers=0; else missed_answers=$((missed_answers + 1)); fi
  done
  return 1
}

# percent_encode_hex HEX: sets $percent_encoded to the bytes in URL encoding.
percent_encode_hex() {
  percent_encoded='' hex_left=$1
  while [ "${#hex_left}" -ge 2 ]; do
    percent_encoded="$percent_encoded%${hex_left%"${hex_left#??}"}" hex_left=${hex_left#??}
  done
}

# Sets $own_name_hex to this member's name in hexadecimal, which is safe in SQL and in a URL, and $is_evacuated to `yes`
# or `no`. That state changes when an evacuation or a restore begins, so it does not show that either has finished.
read_own_member() {
  is_ready && call_lxd_api 10 GET /1.0 && read_name_from "$lxd_response" || return 1
  own_name_hex=$server_name_hex
  case $(print_column "SELECT 'state:' || state AS entry FROM nodes WHERE hex(name)='$own_name_hex'") in
    state:0) is_evacuated=no ;;
    # Incus 7 has the states 3 and 4 during an evacuation and a restore.
    state:[234]) is_evacuated=yes ;;
    *) return 1 ;;
  esac
}

# Sets $instance_entries to one word for each instance that is on this member or that an evacuation has moved:
#
#   PLACE:POWER:PROJECT:NAME:LABEL
#
# PLACE is `here`, `away` if it was moved from this member, or `other` if it was moved from another one. POWER is `on`
# if LXD has recorded that it should run, `moving` if an evacuation has also begun to move it, and otherwise `off`.
# PROJECT and NAME are hexadecimal, and LABEL is for people.
#
# An instance whose key is in $followed_keys_sql is also listed, as `moved`, after a user has moved it to a member in service.
list_instance_entries() {
  instance_entries=$(print_entries "SELECT CASE WHEN hex(n.name)='$own_name_hex' THEN 'here' \
WHEN hex(o.value)='$own_name_hex' THEN 'away' WHEN o.value IS NULL THEN 'moved' ELSE 'other' END || ':' || \
CASE WHEN s.value IS NOT 'RUNNING' THEN 'off' WHEN o.value IS NULL THEN 'on' ELSE 'moving' END || ':' || \
$INSTANCE_NAMES_SQL AS entry FROM instances \
JOIN projects p ON p.id=instances.project_id JOIN nodes n ON n.id=instances.node_id \
LEFT JOIN instances_config o ON o.instance_id=instances.id AND o.key='volatile.evacuate.origin' \
LEFT JOIN instances_config s ON s.instance_id=instances.id AND s.key='volatile.last_state.power' \
WHERE hex(n.name)='$own_name_hex' OR o.value IS NOT NULL \
OR n.state=0 AND hex(p.name) || ':' || hex(instances.name) IN (${followed_keys_sql:-}) ORDER BY p.name, instances.name" \
    '(here|away|other|moved):[a-z]+:[0-9A-F]+:[0-9A-F]+:[A-Za-z0-9./_-]*')
}

# select_instance ENTRY: sets $instance_place, $instance_power, $instance_key and $instance_label, and the two parts of
# its URL, $instance_path and $instance_query.
select_instance() {
  instance_place=${1%%:*} instance_label=${1##*:} instance_key=${1#*:}
  instance_power=${instance_key%%:*} instance_key=${instance_key#*:}
  instance_key=${instance_key%:*}
  percent_encode_hex "${instance_key#*:}"
  instance_path="/1.0/instances/$percent_encoded"
  percent_encode_hex "${instance_key%:*}"
  instance_query="?project=$percent_encoded"
}

# set_instance_config KEY VALUE [KEY VALUE...]: changes settings of the selected instance. An empty value unsets its key,
# and nothing may need escaping in JSON. LXD erases a description that the request omits.
set_instance_config() {
  config_pairs=
  while [ $# -ge 2 ]; do
    config_pairs="$config_pairs,\"$1\":\"$2\""
    shift 2
  done
  call_lxd_api 15 GET "$instance_path$instance_query" &&
    instance_description=$(select_json_in "$lxd_response" metadata/description) || return 1
  call_lxd_api 30 PATCH "$instance_path$instance_query" \
    "{\"description\":\"$instance_description\",\"config\":{${config_pairs#,}}}"
}

# record_power RUNNING|STOPPED: records whether the selected instance should run, as an evacuation does after stopping one.
record_power() { set_instance_config volatile.last_state.power "$1"; }

# Sets $instance_status to `running` or `stopped` for the selected instance, as reported by the member that has it, or to
# `gone` if it has been deleted or moved since it was listed. A frozen instance counts as running. A start or a stop in
# progress is awaited. Fails if the status is unknown.
read_instance_status() {
  status_deadline=$(($(date +%s) + STATUS_WAIT_SECONDS))
  while :; do
    if call_lxd_api 15 GET "$instance_path$instance_query"; then
      case $(select_json_in "$lxd_response" metadata/status_code) in
        102) instance_status=stopped; return 0 ;;
        103 | 110 | 113) instance_status=running; return 0 ;;
      esac
      lxd_error="the status of $instance_label is unknown"
    else
      case $lxd_error in *[Nn]ot\ [Ff]ound*) ;; *) return 1 ;; esac
      current_power=$(print_current_power) || return 1
      [ -n "$current_power" ] || { instance_status=gone lxd_error=''; return 0; }
    fi
    [ "$(date +%s)" -lt "$status_deadline" ] || return 1
    sleep 0.3
  done
}

# Prints the POWER that the selected instance has now, or nothing if it is no longer listed. Call it in a subshell.
print_current_power() {
  list_instance_entries || return 1
  printf '%s\n' "$instance_entries" | awk -F : -v key="$instance_key" '$3 ":" $4 == key { print $2 }'
}

# Sets $running_here to the labels of the instances that run on this member, each preceded by a comma.
list_running_here() {
  running_here=
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    case $instance_entry in here:*) select_instance "$instance_entry" ;; *) continue ;; esac
    read_instance_status || return 1
    [ "$instance_status" != running ] || running_here="$running_here,$instance_label"
  done
}

# scan_stopped_instances FILE PLACES: sets $stopped_entries and $stopped_labels to the instances that are stopped
# although their keys are in FILE and LXD has recorded that they should run. Sets $changed_labels to those that it has
# recorded as stopped, as it does after a user's stop. Only those whose place is among the words in PLACES count.
scan_stopped_instances() {
  stopped_entries='' stopped_labels='' changed_labels=''
  expected_keys=" $(first_line "$1") "
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    select_instance "$instance_entry"
    case " $2 " in *" $instance_place "*) ;; *) continue ;; esac
    case $expected_keys in *" $instance_key "*) ;; *) continue ;; esac
    read_instance_status || return 1
    [ "$instance_status" = stopped ] || continue
    # The list is older than the status, so the record is read again.
    current_power=$(print_current_power) || return 1
    case $current_power in
      on | moving) stopped_entries="$stopped_entries $instance_entry" stopped_labels="$stopped_labels,$instance_label" ;;
      off) changed_labels="$changed_labels,$instance_label" ;;
    esac
  done
}

# open_maintenance_dir: opens the directory as descriptor 9, which is locked while a step works.
open_maintenance_dir() {
  [ ! -L "$MAINTENANCE_DIR" ] || foreign reason=link
  mkdir -p "$MAINTENANCE_DIR" && chmod 0700 "$MAINTENANCE_DIR" || failed reason=folder
  exec 9<"$MAINTENANCE_DIR"
}

# Succeeds unless $is_only_if_moved is set, and the database shows that no evacuation has moved an instance.
needs_other_members() {
  [ -n "$is_only_if_moved" ] && count_rows instances_config "key='volatile.evacuate.origin'" || return 0
  [ "$row_count" != 0 ]
}
