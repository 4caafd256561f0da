# Evacuates or restores this member, depending on $state_action. LXD forgets an operation 5 s after its end, so a
# background process sends the request, waits for the operation, checks where the instances run, and saves the result.
# It holds the lock on $MAINTENANCE_DIR and keeps working if the SSH connection is lost. The files of an action are:
#
#   ACTION.run        the run that requested it last
#   ACTION.instances  the instances that must run afterward, collected over all attempts of that run
#   ACTION.stuck      the run whose request failed although the member's state changed
#   ACTION.unclear    the run whose request may have stopped instances without a record of which ones
#   ACTION.result     the status and the values of the last attempt
#
# If a user's work makes the request fail, it is sent again, at most $MAX_STATE_REQUESTS times in all. The result then has
# `requests` and the last `conflict`. `changed` names the instances that users have stopped or moved meanwhile,
# and `started`, `stopped-again`, `late` and `deleted` those that the step itself has started, stopped or deleted. `ended`
# names those whose process it has ended, because a user moved them while the restore started them.
. lib/concurrent-work.sh
. lib/evacuation-mode.sh
. lib/left-volumes.sh
. lib/move-copies.sh
. lib/network-helpers.sh
. lib/stray-processes.sh

MAX_STATE_REQUESTS=5
EVACUATED_INSTANCES_FILE="$MAINTENANCE_DIR/evacuate.instances"

select_state_files() {
  state_run_file="$MAINTENANCE_DIR/$state_action.run"
  state_instances_file="$MAINTENANCE_DIR/$state_action.instances"
  state_stuck_file="$MAINTENANCE_DIR/$state_action.stuck"
  state_unclear_file="$MAINTENANCE_DIR/$state_action.unclear"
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
  [ "$request_count" -le 1 ] || set -- "$@" "requests=$request_count" "conflict=$last_conflict"
  [ -z "$started_labels" ] || set -- "$@" "$(print_label_value started "$started_labels")"
  [ -z "$stopped_again_labels" ] || set -- "$@" "$(print_label_value stopped-again "$stopped_again_labels")"
  [ -z "$late_labels" ] || set -- "$@" "$(print_label_value late "$late_labels")"
  [ -z "$deleted_labels" ] || set -- "$@" "$(print_label_value deleted "$deleted_labels")"
  [ -z "$ended_labels" ] || set -- "$@" "$(print_label_value ended "$ended_labels")"
  printf '%s\n' "$*" >"$state_result_file.new" && mv -f "$state_result_file.new" "$state_result_file"
  exit
}

# fail_state_change REASON [key=value]: saves a failure with LXD's error, and names the instances that no longer run.
fail_state_change() {
  set -- "reason=$1" ${2:+"$2"} ${lxd_error:+"$(print_error_values "$lxd_error")"}
  if list_stopped_instances "$state_instances_file" 'here away other moved' && [ -n "$stopped_labels$changed_labels" ]; then
    set -- "$@" "$(print_label_value stopped "$stopped_labels$changed_labels")"
  fi
  save_state_result failed "$@"
}

# Sets $state_operations to the cluster's evacuations and restores that have not ended.
read_state_operations() {
  call_lxd_api 40 GET '/1.0/operations?recursion=1' &&
    state_operations=$(select_json_in "$lxd_response" 'metadata/*/*' description status) || return 1
  state_operations=$(printf '%s' "$state_operations" |
    grep -E "(Evacuating|Restoring) cluster member.,.status.:.($ACTIVE_STATUSES)")
  [ $? -le 1 ]
}

change_member_state() {
  request_count=0 is_moved=no started_labels='' stopped_again_labels='' late_labels='' deleted_labels='' ended_labels=''
  leftover_labels='' late_keys=''
  if [ "$(first_line "$state_unclear_file")" = "$run_id" ]; then was_unclear=yes; else was_unclear=no; fi
  while :; do
    # LXD before 5.21.4 would start a restore during an evacuation.
    read_state_operations || fail_state_change no-answer
    [ -z "$state_operations" ] || save_state_result failed reason=maintenance-running
    collect_expected_instances || fail_state_change no-answer
    # Current daemons put a member back in service even if its restore fails for some instances.
    case $state_action:${restores_in_service:-$is_evacuated}:$places_before in
      evacuate:no:* | restore:yes:* | restore:*@away*) ;;
      *) break ;;
    esac
    require_none_frozen
    request_state_change && break
    prepare_next_request
  done
  read_own_member || fail_state_change no-answer
  revert_mode_overrides || fail_mode_change mode-not-reverted
  if [ "$state_action" = evacuate ]; then judge_evacuation; else judge_restore; fi
}

# An evacuation stops a frozen instance like any other and the restore starts it, and LXD 5.0 does both to move one back. A
# snapshot or a copy can freeze an instance too, so it counts only if it is still frozen after the running operations.
require_none_frozen() {
  [ -n "$frozen_labels" ] || return 0
  first_frozen_labels="$frozen_labels,"
  await_instance_operations
  collect_expected_instances || fail_state_change no-answer
  lasting_labels=
  for frozen_label in $(printf '%s' "$frozen_labels" | tr , ' '); do
    case $first_frozen_labels in *",$frozen_label,"*) lasting_labels="$lasting_labels,$frozen_label" ;; esac
  done
  [ -n "$lasting_labels" ] || return 0
  if [ "$state_action" = evacuate ]; then failure_reason=frozen; else failure_reason=frozen-away; fi
  lxd_error=
  fail_state_change "$failure_reason" "$(print_label_value frozen "$lasting_labels")"
}

# Sets $request_error and $events. When it returns, the operations that overlapped with the request have ended too.
request_state_change() {
  rm -f "$state_stuck_file"
  list_move_copies && list_cluster_copies || fail_state_change no-answer
  copies_before=$move_copies
  echo "$run_id" >"$state_unclear_file" && start_event_recording || save_state_result failed reason=write
  await_instance_operations
  keep_instances_in_place || fail_keeping_in_place
  if [ "$state_action" = restore ]; then remove_empty_volumes; remove_stale_pid_files; start_stray_watch; fi
  request_count=$((request_count + 1))
  percent_encode_hex "$own_name_hex"
  run_lxd_operation POST "/1.0/cluster/members/$percent_encoded/state" \
    "{\"action\":\"$state_action\"${state_mode:+,\"mode\":\"$state_mode\"}}"
  state_request_status=$? request_error=$lxd_error is_moved=$is_confirmed
  # LXD answers so if nothing is left to restore, and older daemons for any member in service. `judge_restore` tells which.
  case $request_error in *'member is already restored'*) state_request_status=0 ;; esac
  await_instance_operations
  if [ "$state_action" = evacuate ]; then end_event_recording; else end_restore_watch; fi
  # If the step goes on, it tries this again and reports a failure.
  revert_mode_overrides
  if ! { find_stray_instances && uphold_user_stops; }; then
    [ "$state_request_status" = 0 ] || fail_request
    fail_state_change no-answer
  fi
  if [ "$state_request_status" = 0 ]; then
    record_lost_stops && record_own_stops || fail_state_change no-answer
    mark_stops_clear
  else
    account_for_stops
  fi
  [ -z "$stray_labels" ] || save_state_result failed reason=may-run-elsewhere "$(print_label_value stopped "$stray_labels")"
  [ "$state_action" = evacuate ] || require_moves_cleared_up
  lxd_error=
  return "$state_request_status"
}

# Ends the recording of events, and clears up after the moves that have raced with the restore's starts.
end_restore_watch() {
  if await_moves_of_own_starts; then have_moves_ended=yes; else have_moves_ended=no; fi
  end_event_recording
  finish_stray_watch
  remove_empty_volumes
}

# A move that is still in progress could leave a process or a copy behind.
require_moves_cleared_up() {
  [ "$have_moves_ended" = yes ] || fail_state_change no-answer
  delete_foiled_copies "$cluster_copies" "$own_starts"
  case $? in
    1) fail_state_change no-answer ;;
    2) fail_state_change copy-left ;;
  esac
}

# fail_mode_change REASON
fail_mode_change() { fail_state_change "$1" ${overridden_labels:+"$(print_label_value unchanged "$overridden_labels")"}; }

# No request was sent, so no instance was stopped.
fail_keeping_in_place() {
  unkept_labels=$overridden_labels request_error=$lxd_error
  end_event_recording
  mark_stops_clear
  revert_mode_overrides
  overridden_labels=$unkept_labels lxd_error=$request_error
  fail_mode_change mode-not-set
}

# Without events, an instance that the failed request has left stopped could pass for one that a user has stopped.
account_for_stops() {
  record_left_stopped || fail_request
  case $events in
    *' begin '*) ;;
    *) list_stopped_instances "$state_instances_file" 'here away' && [ -z "$changed_labels" ] || fail_request ;;
  esac
  mark_stops_clear
}

mark_stops_clear() { [ "$was_unclear" = yes ] || rm -f "$state_unclear_file"; }

# Ends with a failure, unless users explain the failed request and the daemon would accept another.
prepare_next_request() {
  list_move_copies || fail_request
  for copy_entry in $move_copies; do
    case $copies_before in *"${copy_entry##*:}"*) continue ;; esac
    delete_needless_copy "$copy_entry" || { lxd_error=$request_error; fail_state_change copy-left; }
    deleted_labels="$deleted_labels,${copy_entry##*:}"
  done
  # The request itself deletes an ephemeral instance, and then misses it.
  is_user_conflict && [ "$has_ephemeral" = no ] && [ "$request_count" -lt "$MAX_STATE_REQUESTS" ] || fail_request
  read_own_member && [ "$state_action:$is_evacuated" != evacuate:yes ] || fail_request
  last_conflict=$(print_error_values "$request_error")
  last_conflict=${last_conflict%% *}
  last_conflict=${last_conflict#error=}
}

# From LXD 6.9 on, a member stays evacuated after a failure, and LXD rejects a second evacuation.
fail_request() {
  failure_reason=$state_action-failed
  if [ "$state_action" = evacuate ] && read_own_member && [ "$is_evacuated" = yes ]; then
    failure_reason=evacuate-stuck
    echo "$run_id" >"$state_stuck_file"
  fi
  lxd_error=$request_error
  case $failure_reason:$request_error in
    *-failed:*'olume already exists on storage'*)
      fail_state_change volume-left ${leftover_labels:+"$(print_label_value leftover "$leftover_labels")"}
      ;;
  esac
  fail_state_change "$failure_reason"
}

# Adds the instances that must run afterward to the run's list, and describes the present in $running_before,
# $places_before, $starts_before, $has_ephemeral and $frozen_labels.
collect_expected_instances() {
  expected_keys=$(first_line "$state_instances_file")
  running_before=' ' places_before=' ' starts_before=' ' has_ephemeral=no frozen_labels=''
  [ "$state_action" = evacuate ] || follow_stopped_instances
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    select_instance "$instance_entry"
    case $state_action:$instance_place:$instance_power in
      *:here:* | restore:away:*) ;;
      restore:moved:on) expected_keys="$expected_keys $instance_key"; continue ;;
      *) continue ;;
    esac
    read_instance_status || return 1
    [ "$instance_status" != gone ] || continue
    places_before="$places_before$instance_key@$instance_place " starts_before="$starts_before$(print_instance_start) "
    if [ "$instance_status" = running ]; then
      running_before="$running_before$instance_key "
      if is_instance_ephemeral; then has_ephemeral=yes; fi
      case $state_action:$instance_place in
        evacuate:here | restore:away) if is_instance_frozen; then frozen_labels="$frozen_labels,$instance_label"; fi ;;
      esac
    fi
    case $instance_label in *lxd-move-of-*) continue ;; esac
    case $instance_status:$instance_place:$instance_power:$state_action:${restores_in_service:-$is_evacuated} in
      # Running, left stopped by a failed move, or stopped by the evacuation until now.
      running:* | *:moving:* | *:here:on:restore:yes) expected_keys="$expected_keys $instance_key" ;;
    esac
  done
  printf '%s\n' "$expected_keys" >"$state_instances_file"
  [ "$state_action" = evacuate ] || follow_stopped_instances
}

# A user can move an instance that the evacuation has stopped, and LXD's restore then leaves it stopped. This makes
# list_instance_entries follow the instances that must run again.
follow_stopped_instances() {
  followed_keys=$(first_line "$state_instances_file")
  [ "$is_evacuated" = no ] || followed_keys="$followed_keys $(first_line "$EVACUATED_INSTANCES_FILE")"
  followed_keys_sql=$(printf '%s' "$followed_keys" | grep -oE '[0-9A-F]+:[0-9A-F]+' | sort -u | sed "s/.*/'&'/" | paste -sd ,)
}

# LXD records an instance whose start has failed as stopped, and the next attempt would take that for a user's stop.
fail_instance_start() {
  record_power RUNNING
  lxd_error=$request_error
  fail_state_change not-running
}

# require_instances_running PLACES: fails unless the expected instances in these places run. LXD starts only instances
# that ran when its operation began, so those that an earlier attempt left stopped are started here.
require_instances_running() {
  list_stopped_instances "$state_instances_file" "$1" || fail_state_change no-answer
  [ -n "$stopped_entries" ] || [ "$was_unclear" = yes ] || return 0
  for stopped_entry in $stopped_entries; do
    select_instance "$stopped_entry"
    case $running_before in *" $instance_key "*) continue ;; esac
    # A user may have started and stopped it while the earlier ones were starting.
    current_power=$(print_current_power) || fail_state_change no-answer
    case $current_power in '' | off) continue ;; esac
    run_lxd_operation PUT "$instance_path/state$instance_query" '{"action":"start"}' &&
      started_labels="$started_labels,$instance_label" && continue
    request_error=$lxd_error events='' places_before=''
    is_user_conflict || fail_instance_start
    await_instance_operations
  done
  list_stopped_instances "$state_instances_file" "$1" || fail_state_change no-answer
  # Those that an earlier attempt or a user may have stopped are neither started nor accepted.
  [ "$was_unclear" = no ] || stopped_labels=$stopped_labels$changed_labels
  [ -z "$stopped_labels" ] || save_state_result failed reason=not-running "$(print_label_value stopped "$stopped_labels")"
}

# An instance that cannot be moved stays on this member, stopped. After a failed request, it may be one that should have moved.
judge_evacuation() {
  [ "$is_evacuated" = yes ] || fail_state_change evacuate-failed
  collect_late_stops && stop_late_instances && list_running_here || fail_state_change no-answer
  expected_keys=$(first_line "$state_instances_file")
  printf '%s\n' "$expected_keys$late_keys" >"$state_instances_file"
  [ -z "$running_here" ] || save_state_result failed reason=still-running "$(print_label_value running "$running_here")"
  require_instances_running 'away other'
  changed_elsewhere=$changed_labels
  list_stopped_instances "$state_instances_file" here || fail_state_change no-answer
  [ -z "$stopped_labels" ] || [ "$(first_line "$state_stuck_file")" != "$run_id" ] || fail_state_change evacuate-stuck
  changed_labels=$changed_labels$changed_elsewhere
  save_state_result 'done' ${stopped_labels:+"$(print_label_value stopped "$stopped_labels")"} \
    ${changed_labels:+"$(print_label_value changed "$changed_labels")"}
}

judge_restore() {
  [ "$is_evacuated" = no ] || fail_state_change restore-failed
  list_instance_entries || fail_state_change no-answer
  away_labels=
  for instance_entry in $instance_entries; do
    case $instance_entry in away:*) away_labels="$away_labels,${instance_entry##*:}" ;; esac
  done
  # If LXD has confirmed that it moved them all, a user has since moved one that still had the mark of its origin.
  [ -z "$away_labels" ] || [ "$is_moved" = yes ] ||
    save_state_result failed reason=still-away "$(print_label_value away "$away_labels")"
  require_instances_running 'here moved'
  rm -f "$EVACUATED_INSTANCES_FILE"
  changed_labels=$changed_labels$away_labels
  save_state_result 'done' ${changed_labels:+"$(print_label_value changed "$changed_labels")"}
}
