# Evacuates or restores this member, depending on $state_action. LXD forgets an operation 5 s after its end, so a
# background process sends the request, waits for the operation, checks where the instances run, and saves the result.
# It holds the lock on $MAINTENANCE_DIR and keeps working if the SSH connection is lost. The files of an action are:
#
#   ACTION.run        the run that requested it last
#   ACTION.instances  the instances that must run afterward, collected over all attempts of that run
#   ACTION.stuck      the run whose request failed although the member's state changed
#   ACTION.result     the status and the values of the last attempt
. lib/maintenance.sh

select_state_files() {
  state_run_file="$MAINTENANCE_DIR/$state_action.run"
  state_instances_file="$MAINTENANCE_DIR/$state_action.instances"
  state_stuck_file="$MAINTENANCE_DIR/$state_action.stuck"
  state_result_file="$MAINTENANCE_DIR/$state_action.result"
}

is_own_state_change() { [ "$(first_line "$state_run_file")" = "$run_id" ]; }

# Starts an attempt, unless one of this run is in progress or has succeeded.
start_state_change() {
  select_state_files
  open_maintenance_dir
  if ! flock -w 2 9; then
    is_own_state_change || refused reason=maintenance-running
  elif ! is_own_state_change || ! grep -qs '^done' "$state_result_file"; then
    read_own_member || refused reason=not-serving
    rm -f "$state_result_file" || failed reason=write
    if ! is_own_state_change; then
      : >"$state_instances_file" && echo "$run_id" >"$state_run_file" || failed reason=write
    fi
    (
      trap '' HUP
      change_member_state
    ) </dev/null >/dev/null 2>&1 &
  fi
  exec 9<&-
  report_state_change
}

verify_state_change() {
  select_state_files
  is_own_state_change || not_done
  report_state_change
}

report_state_change() {
  { flock -s -w "$POLL_WAIT_SECONDS" 9 || still_pending reason=operation-running; } 9<"$MAINTENANCE_DIR"
  # shellcheck disable=SC2046 # The line is split on purpose, and `set -f` prevents wildcard expansion.
  set -f && set -- $(first_line "$state_result_file")
  case ${1:-} in
    done) shift && finish_done "$@" ;;
    failed) shift && failed "$@" ;;
    *) failed reason=interrupted ;;
  esac
}

# The remaining functions run in the background process.

# save_state_result STATUS [key=value...]: ends the background process.
save_state_result() {
  printf '%s\n' "$*" >"$state_result_file.new" && mv -f "$state_result_file.new" "$state_result_file"
  exit
}

# fail_state_change REASON: saves a failure with LXD's error, and names the instances that it has left stopped.
fail_state_change() {
  set -- "reason=$1" ${lxd_error:+"$(print_error_values "$lxd_error")"}
  if list_stopped_instances "$state_instances_file" 'here away other' && [ -n "$stopped_labels" ]; then
    set -- "$@" "$(print_label_value stopped "$stopped_labels")"
  fi
  save_state_result failed "$@"
}

# Sets $state_operations to the cluster's evacuations and restores that have not ended.
read_state_operations() {
  call_lxd_api 40 GET '/1.0/operations?recursion=1' &&
    state_operations=$(select_json_in "$lxd_response" 'metadata/*/*' description status) || return 1
  state_operations=$(printf '%s' "$state_operations" |
    grep -E '"(Evacuating|Restoring) cluster member","status":"(Running|Pending)"')
  [ $? -le 1 ]
}

change_member_state() {
  # LXD before 5.21.4 would start a restore during an evacuation.
  read_state_operations || fail_state_change no-answer
  [ -z "$state_operations" ] || save_state_result failed reason=maintenance-running
  collect_expected_instances || fail_state_change no-answer
  case $state_action:$is_evacuated in
    evacuate:no | restore:yes)
      rm -f "$state_stuck_file"
      percent_encode_hex "$own_name_hex"
      run_lxd_operation POST "/1.0/cluster/members/$percent_encoded/state" \
        "{\"action\":\"$state_action\"${state_mode:+,\"mode\":\"$state_mode\"}}" || fail_request
      ;;
  esac
  read_own_member || fail_state_change no-answer
  if [ "$state_action" = evacuate ]; then judge_evacuation; else judge_restore; fi
}

# From LXD 6.9 on, a member stays evacuated after a failure, and LXD rejects a second evacuation.
fail_request() {
  request_error=$lxd_error failure_reason=$state_action-failed
  if [ "$state_action" = evacuate ] && read_own_member && [ "$is_evacuated" = yes ]; then
    failure_reason=evacuate-stuck
    echo "$run_id" >"$state_stuck_file"
  fi
  lxd_error=$request_error
  fail_state_change "$failure_reason"
}

# Adds the instances that must run afterward to the run's list, and sets $running_before to those that run now.
collect_expected_instances() {
  expected_keys=$(first_line "$state_instances_file") running_before=' '
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    select_instance "$instance_entry"
    case $state_action:$instance_place in *:here | restore:away) ;; *) continue ;; esac
    read_instance_status || return 1
    [ "$instance_status" = stopped ] || running_before="$running_before$instance_key "
    case $instance_status:$instance_place:$instance_power:$state_action:$is_evacuated in
      # Running, left stopped by a failed move, or stopped by the evacuation until now.
      running:* | *:here:moving:* | *:here:on:restore:yes) expected_keys="$expected_keys $instance_key" ;;
    esac
  done
  printf '%s\n' "$expected_keys" >"$state_instances_file"
}

# run_lxd_operation METHOD PATH BODY: sends a request and waits for its operation. It succeeds if LXD has already
# forgotten the operation, because the caller checks the effect.
run_lxd_operation() {
  call_lxd_api 60 "$@" || return 1
  operation_id=$(select_json_in "$lxd_response" metadata/id | grep -xE '[0-9a-f-]{36}')
  [ -n "$operation_id" ] || { lxd_error='LXD did not start an operation'; return 1; }
  missed_answers=0
  while [ "$missed_answers" -lt 3 ]; do
    call_lxd_api 30 GET "/1.0/operations/$operation_id/wait?timeout=-1"
    case $?:$lxd_error in
      0:* | '1:Operation not found' | '1:not found' | '1:Not Found') lxd_error=; return 0 ;;
      1:*) return 1 ;;
    esac
    if is_ready; then missed_answers=0; else missed_answers=$((missed_answers + 1)); fi
  done
  return 1
}

# require_instances_running PLACES: fails unless the expected instances in these places run. LXD starts only instances
# that ran when its operation began, so those that an earlier attempt left stopped are started here.
require_instances_running() {
  list_stopped_instances "$state_instances_file" "$1" || fail_state_change no-answer
  [ -n "$stopped_entries" ] || return 0
  for stopped_entry in $stopped_entries; do
    select_instance "$stopped_entry"
    case $running_before in *" $instance_key "*) continue ;; esac
    run_lxd_operation PUT "$instance_path/state$instance_query" '{"action":"start"}' || fail_state_change not-running
  done
  list_stopped_instances "$state_instances_file" "$1" || fail_state_change no-answer
  [ -z "$stopped_labels" ] || save_state_result failed reason=not-running "$(print_label_value stopped "$stopped_labels")"
}

# An instance that cannot be moved stays on this member, stopped. After a failed request, it may be one that should have moved.
judge_evacuation() {
  [ "$is_evacuated" = yes ] || fail_state_change evacuate-failed
  list_running_here || fail_state_change no-answer
  [ -z "$running_here" ] || save_state_result failed reason=still-running "$(print_label_value running "$running_here")"
  require_instances_running 'away other'
  list_stopped_instances "$state_instances_file" here || fail_state_change no-answer
  [ -z "$stopped_labels" ] || [ "$(first_line "$state_stuck_file")" != "$run_id" ] || fail_state_change evacuate-stuck
  save_state_result 'done' ${stopped_labels:+"$(print_label_value stopped "$stopped_labels")"}
}

judge_restore() {
  [ "$is_evacuated" = no ] || fail_state_change restore-failed
  list_instance_entries || fail_state_change no-answer
  away_labels=
  for instance_entry in $instance_entries; do
    case $instance_entry in away:*) away_labels="$away_labels,${instance_entry##*:}" ;; esac
  done
  [ -z "$away_labels" ] || save_state_result failed reason=still-away "$(print_label_value away "$away_labels")"
  require_instances_running here
  save_state_result 'done'
}
