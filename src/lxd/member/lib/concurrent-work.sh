# Tells the work of users from that of an evacuation or a restore. The daemons reserve no instance for either, so a
# user's request can make one fail, and a user can stop, start or delete an instance at any point of it.
. lib/instance-events.sh
. lib/maintenance.sh
. lib/stray-processes.sh

OPERATIONS_WAIT_SECONDS=30
INSTANCE_STOP_SECONDS=30

# Sets $instance_operations to the IDs of the cluster's running operations on instances. Sessions are not among them.
list_instance_operations() {
  call_lxd_api 15 GET '/1.0/operations?recursion=1&all-projects=true' || return 1
  instance_operations=$(select_json_in "$lxd_response" 'metadata/*/*' id description status |
    awk -F '"' -v active="$ACTIVE_STATUSES" '$8 ~ / instance$/ && $12 ~ "^(" active ")$" { print $4 }')
}

# Waits for the operations that are running now, and for no later one, because the cluster may never be idle. The
# callers read the state afterward, so a failure or the time limit only ends the wait.
await_instance_operations() {
  list_instance_operations || return 0
  awaited_operations=$instance_operations operations_deadline=$(($(date +%s) + OPERATIONS_WAIT_SECONDS))
  while [ -n "$awaited_operations" ] && [ "$(date +%s)" -lt "$operations_deadline" ]; do
    sleep 0.3
    list_instance_operations || return 0
    awaited_operations=$(printf '%s\n' "$instance_operations" | grep -xF "$awaited_operations")
  done
}

# Like scan_stopped_instances. During a user's stop or restart, an instance can be stopped and still recorded as running,
# so such a result counts only if it outlasts the running operations.
list_stopped_instances() {
  scan_stopped_instances "$@" || return 1
  [ -n "$stopped_entries" ] || return 0
  await_instance_operations
  scan_stopped_instances "$@"
}

# Succeeds if a user's change of an instance explains $request_error. A snapshot or a deletion during a move can leave an
# error that says nothing, such as a broken transfer, so the events and the records count too.
is_user_conflict() {
  case $request_error in
    # LXD 5.0 has deleted the original by then.
    *[Rr]ename\ instance*) return 1 ;;
    *'nstance not found'* | *'Instance is busy'* | *'nstance is already '* | *'container is already '*) return 0 ;;
    *'Instance is running'* | *'must be stopped to be moved'* | *'container is not running'*) return 0 ;;
    *'Target must be different'* | *'target server is the same'*) return 0 ;;
  esac
  case $events in *' conflict '*) return 0 ;; esac
  is_instance_missing
}

# Succeeds if an instance that was listed before the request has been deleted, or moved to a member that it does not concern.
is_instance_missing() {
  list_instance_entries || return 1
  concerned_entries=$(printf '%s\n' "$instance_entries" | grep -v '^moved:')
  for earlier_place in $places_before; do
    case $concerned_entries in *":${earlier_place%@*}:"*) ;; *) return 0 ;; esac
  done
  return 1
}

# Succeeds if the failed request has stopped the selected instance and has not started it again.
is_left_stopped_by_request() {
  # LXD has the second wording from 5.21.5 and 6.6.
  if is_named_after 'stop instance' || is_named_after 'stopping instance'; then return 1; fi
  if is_named_after nstance; then is_named=yes; else is_named=no; fi
  case $events in
    *" user-stop:$instance_label "*) return 1 ;;
    *" Starting:$instance_label "*) is_failed_start ;;
    *" Stopping:$instance_label "*) ;;
    *' begin '*) return 1 ;;
    # Without events, the error is the only evidence.
    *) [ "$is_named" = yes ] && case $running_before in *" $instance_key "*) ;; *) false ;; esac ;;
  esac
}

# is_named_after WORDS: succeeds if $request_error has the selected instance's quoted name after these words.
is_named_after() {
  case $request_error in *"$1 \\\"${instance_label##*/}\\\""* | *"$1 \"${instance_label##*/}\""*) ;; *) false ;; esac
}

# An evacuation ends at its first failure, and does not always name the instance. A restore can go on, and then reports
# each failure on a line that names its instance.
is_failed_start() {
  own_error=${request_error#*\\\""${instance_label##*/}"\\\"}
  case ${own_error%%\\n*} in *'nstance is already '* | *'container is already '*) return 1 ;; esac
  [ "$is_named" = no ] || return 0
  last_event=${events%% conflict *}
  last_event=${last_event%% user-stop:*}
  last_event=${last_event%% stop:*}
  last_event=${last_event% }
  [ "$state_action:${last_event##* }" = "evacuate:Starting:$instance_label" ]
}

stop_selected_instance() {
  run_lxd_operation PUT "$instance_path/state$instance_query" "{\"action\":\"stop\",\"timeout\":$INSTANCE_STOP_SECONDS}" ||
    run_lxd_operation PUT "$instance_path/state$instance_query" '{"action":"stop","force":true}'
}

# LXD starts an instance whose stop was still in progress when it got there, and Incus each one that ran when the
# evacuation began. This stops them again, and adds their labels to $stopped_again_labels.
uphold_user_stops() {
  case $events in *' user-stop:'*) ;; *) return 0 ;; esac
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    case $events in *" user-stop:${instance_entry##*:} "*) select_instance "$instance_entry" ;; *) continue ;; esac
    read_instance_status || return 1
    case $instance_status:$instance_power:$events in
      running:*" Starting:$instance_label "*)
        if stop_selected_instance; then stopped_again_labels="$stopped_again_labels,$instance_label"; fi
        ;;
      stopped:on:* | stopped:moving:*) record_power STOPPED || return 1 ;;
    esac
  done
}

# A move can keep the record from before a user's stop. An evacuation's own stops have no operation, and after its success
# it has started all that it moved, so a moved instance that had such an operation and is stopped was stopped by a user.
record_lost_stops() {
  case $state_action:$events in evacuate:*' stop:'*) ;; *) return 0 ;; esac
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    select_instance "$instance_entry"
    case $instance_place:$instance_power:$events in away:moving:*" stop:$instance_label "*) ;; *) continue ;; esac
    read_instance_status || return 1
    [ "$instance_status" != stopped ] || record_power STOPPED || return 1
  done
}

# An evacuation records what it has stopped as running, so that the restore starts it. If its stop overlaps with a user's
# restart, the instance's stop hook can come last and overwrite that. No operation has stopped such an instance.
record_own_stops() {
  case $state_action:$events in evacuate:*' begin '*) ;; *) return 0 ;; esac
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    select_instance "$instance_entry"
    case $events in *" stop:$instance_label "*) continue ;; esac
    case $instance_place:$instance_power:$events in here:off:*" Stopping:$instance_label "*) ;; *) continue ;; esac
    read_instance_status || return 1
    [ "$instance_status" != stopped ] || record_power RUNNING || return 1
  done
}

# Incus can move an instance that a user is just starting, and leaves its process on the old member. Sets $stray_labels to
# such instances, and records them as stopped, so that nothing starts a second copy. An instance looks the same in the
# middle of a user's restart, so it counts only if it still does after the running operations.
find_stray_instances() {
  stray_labels=
  scan_stray_instances || return 1
  [ -n "$stray_entries" ] || return 0
  first_stray_entries="$stray_entries "
  await_instance_operations
  scan_stray_instances || return 1
  for stray_entry in $stray_entries; do
    case $first_stray_entries in *" $stray_entry "*) select_instance "$stray_entry" ;; *) continue ;; esac
    read_instance_status || return 1
    [ "$instance_status" != stopped ] || record_power STOPPED || return 1
    stray_labels="$stray_labels,$instance_label"
  done
}

# Sets $stray_entries to the instances that were moved and started, but are stopped. If a user has moved one from this
# member, its process is the evidence.
scan_stray_instances() {
  stray_entries=
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    select_instance "$instance_entry"
    if [ "$instance_place" = moved ]; then
      find_instance_process
      [ -z "$init_pid" ] || stray_entries="$stray_entries $instance_entry"
      continue
    fi
    case $instance_power:$places_before in off:* | *" $instance_key@$instance_place "*) continue ;; esac
    case $places_before in *" $instance_key@"*) ;; *) continue ;; esac
    read_instance_status || return 1
    [ "$instance_status" = stopped ] || continue
    instance_start=$(print_instance_start)
    case $starts_before in *" $instance_start "*) continue ;; esac
    # The new record that LXD 5.0 makes has never been started.
    case $instance_start in *@1970-* | *@1969-* | *@0001-*) continue ;; esac
    current_power=$(print_current_power) || return 1
    case $current_power in '' | off) continue ;; esac
    stray_entries="$stray_entries $instance_entry"
  done
}

# After a failed request, makes the records tell the instances that LXD has left stopped from those that users have.
record_left_stopped() {
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    select_instance "$instance_entry"
    [ "$instance_power" = off ] && is_left_stopped_by_request || continue
    read_instance_status || return 1
    [ "$instance_status" != stopped ] || record_power RUNNING || return 1
  done
}

# An instance that starts between the first listing and the request is stopped by the evacuation, and stays recorded as
# running. Adds such instances to $late_keys.
collect_late_stops() {
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    case $instance_entry in here:on:*) select_instance "$instance_entry" ;; *) continue ;; esac
    case $running_before in *" $instance_key "*) continue ;; esac
    read_instance_status || return 1
    [ "$instance_status" = stopped ] || continue
    case $starts_before in *" $(print_instance_start) "*) continue ;; esac
    late_keys="$late_keys $instance_key"
  done
}

# A start that LXD had accepted before an evacuation began can end after it, and LXD evacuates no member twice. Such an
# instance is stopped like one that cannot be moved, and the restore starts it. Adds them to $late_labels and $late_keys.
stop_late_instances() {
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    case $instance_entry in here:*) select_instance "$instance_entry" ;; *) continue ;; esac
    read_instance_status || return 1
    # A stop would delete an ephemeral instance, and the restore would start a frozen one.
    [ "$instance_status" = running ] && ! is_instance_ephemeral && ! is_instance_frozen || continue
    case $starts_before in *" $(print_instance_start) "*) continue ;; esac
    stop_selected_instance || continue
    record_power RUNNING || return 1
    late_labels="$late_labels,$instance_label" late_keys="$late_keys $instance_key"
  done
}

# These three read the response that read_instance_status has left.
is_instance_frozen() { [ "$(select_json_in "$lxd_response" metadata/status_code)" = 110 ]; }

is_instance_ephemeral() { [ "$(select_json_in "$lxd_response" metadata/ephemeral)" = true ]; }

# Prints a word that changes whenever the selected instance is started.
print_instance_start() { printf '%s@%s' "$instance_key" "$(select_json_in "$lxd_response" metadata/last_used_at)"; }
