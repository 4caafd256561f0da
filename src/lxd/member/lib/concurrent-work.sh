# Tells the work of users from that of an evacuation or a restore. The daemons reserve no instance for either, so a
# user's request can make one fail, and a user can stop, start or delete an instance at any point of it.
. lib/maintenance.sh

EVENTS_FILE="$MAINTENANCE_DIR/events"
OPERATIONS_WAIT_SECONDS=30
INSTANCE_STOP_SECONDS=30

# Sets $instance_operations to the IDs of the cluster's running operations on instances. Sessions are not among them.
list_instance_operations() {
  call_lxd_api 15 GET '/1.0/operations?recursion=1&all-projects=true' || return 1
  instance_operations=$(select_json_in "$lxd_response" 'metadata/*/*' id description status |
    awk -F '"' '$8 ~ / instance$/ && $12 ~ /^(Running|Pending)$/ { print $4 }')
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

# A restore stops an instance exactly as a user does, and only its progress messages show which ones it has stopped.
# This records them in $EVENTS_FILE until descriptor 8 is closed, which also happens if this process is killed.
start_event_recording() {
  exec 8>"$EVENTS_FILE" && flock 8 || return 1
  # shellcheck disable=SC2094 # The file is only locked, not read.
  (
    exec 8>&- 9<&-
    {
      "$CLIENT" monitor local: --all-projects --type=operation --format=json &
      flock "$EVENTS_FILE" true
      kill "$!"
    } | filter_events >>"$EVENTS_FILE"
  ) &
  recorder_pid=$!
  # The client does not say when it has connected. If it is late, the record lacks the word `begin`.
  sleep 1
}

# Sets $events to the recorded words, each between spaces.
end_event_recording() {
  exec 8>&-
  wait "$recorder_pid"
  events=" $(tr '\n' ' ' <"$EVENTS_FILE")"
  rm -f "$EVENTS_FILE"
}

# Events contain the secrets of sessions, so only these words are kept, in this order:
#
#   begin                                            the evacuation or restore was created
#   Stopping:LABEL, Migrating:LABEL, Starting:LABEL  its progress
#   conflict                                         an instance that it handled had an operation that it never makes
#   user-stop:LABEL                                  a user stopped such an instance first, and has not started it since
#   stop:LABEL                                       an operation stopped such an instance at any time
#
# LXD announces its own stop or start before it creates an operation for it, so an earlier operation is a user's.
filter_events() {
  awk '
    function read_field(name) {
      return match($0, "\"" name "\":\"[^\"]*") ? substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 4) : ""
    }
    function to_label(project, name) { return (project == "default" || project == "" ? "" : project "/") name }
    { description = read_field("description"); status = read_field("status") }
    description ~ /^(Evacuating|Restoring) cluster member$/ {
      if (status == "Pending") print "begin"
      gsub(/\\"/, "|")
      if (!match($0, /(Stopping|Migrating|Starting) [|][^|]+[|] in project [|][^|]+[|]/)) next
      split(substr($0, RSTART, RLENGTH), part, / ?[|]/)
      label = to_label(part[4], part[2])
      if (phase[label] != part[1]) print part[1] ":" label
      handled[label] = phase[label] = part[1]
      if (part[1] != "Migrating") announced[label] = 1
      next
    }
    match($0, /\/1[.]0\/instances\/[A-Za-z0-9-]+/) {
      name = substr($0, RSTART + 15, RLENGTH - 15)
      label = to_label(read_field("project"), name)
      if (description ~ /^(Snapshotting|Restarting|Updating|Backing up|Rebuilding) instance$| snapshot$/) used[label] = 1
      if (description == "Restarting instance") stop_id[label] = stopped[label] = ""
      if (description == "Starting instance" && (phase[label] != "Starting" || status == "Failure")) stop_id[label] = stopped[label] = ""
      if (description != "Stopping instance") next
      if (status == "Pending" && !(label in announced)) stop_id[label] = read_field("id")
      if (status == "Pending" && phase[label] == "Starting") stop_id[label] = stopped[label] = ""
      if (status == "Success" && stop_id[label] == read_field("id")) stopped[label] = 1
      if (status == "Success") has_stop[label] = 1
    }
    END {
      for (label in used) if (label in handled) print "conflict"
      for (label in stopped) if (stopped[label] && label in announced) print "user-stop:" label
      for (label in has_stop) if (label in handled) print "stop:" label
    }'
}

# Succeeds if a user's change of an instance explains $request_error. A snapshot or a deletion during a move can leave an
# error that says nothing, such as a broken transfer, so the events and the records count too.
is_user_conflict() {
  case $request_error in
    # LXD 5.0 has deleted the original by then.
    *[Rr]ename\ instance*) return 1 ;;
    *'nstance not found'* | *'Instance is busy'* | *'nstance is already '* | *'Instance is running'*) return 0 ;;
    *'container is not running'* | *'Target must be different'*) return 0 ;;
  esac
  case $events in *' conflict '*) return 0 ;; esac
  is_instance_missing
}

# Succeeds if an instance that was listed before the request has been deleted, or moved to a member that it does not concern.
is_instance_missing() {
  list_instance_entries || return 1
  for earlier_place in $places_before; do
    case $instance_entries in *":${earlier_place%@*}:"*) ;; *) return 0 ;; esac
  done
  return 1
}

# Succeeds if the failed request has stopped the selected instance and has not started it again.
is_left_stopped_by_request() {
  case $request_error in *"to stop instance \\\"${instance_label##*/}\\\""* | *"to stop instance \"${instance_label##*/}\""*) return 1 ;; esac
  case $request_error in
    *"nstance \\\"${instance_label##*/}\\\""* | *"nstance \"${instance_label##*/}\""*) is_named=yes ;;
    *) is_named=no ;;
  esac
  case $events in
    *" user-stop:$instance_label "*) return 1 ;;
    *" Starting:$instance_label "*) is_failed_start ;;
    *" Stopping:$instance_label "*) ;;
    *' begin '*) return 1 ;;
    # Without events, the error is the only evidence.
    *) [ "$is_named" = yes ] && case $running_before in *" $instance_key "*) ;; *) false ;; esac ;;
  esac
}

# An evacuation ends at its first failure, and does not always name the instance. A restore names it, and Incus then goes on.
is_failed_start() {
  case $request_error in *'nstance is already '*) return 1 ;; esac
  [ "$is_named" = no ] || return 0
  last_event=${events%% conflict *}
  last_event=${last_event%% user-stop:*}
  last_event=${last_event%% stop:*}
  last_event=${last_event% }
  [ "$state_action:${last_event##* }" = "evacuate:Starting:$instance_label" ]
}

# record_power RUNNING|STOPPED: records whether the selected instance should run, as an evacuation does after stopping one.
record_power() {
  call_lxd_api 30 PATCH "$instance_path$instance_query" "{\"config\":{\"volatile.last_state.power\":\"$1\"}}"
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

# Incus can move an instance that a user is just starting, and leaves its process on the old member. Sets $stray_labels to
# the instances that were moved and started, but are stopped, and records them as stopped, so that nothing starts a second copy.
find_stray_instances() {
  stray_labels=
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    select_instance "$instance_entry"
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
    record_power STOPPED || return 1
    stray_labels="$stray_labels,$instance_label"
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

# A start that LXD had accepted before an evacuation began can end after it, and LXD evacuates no member twice. Such an
# instance is stopped like one that cannot be moved, and the restore starts it. Adds their labels to $late_labels.
stop_late_instances() {
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    case $instance_entry in here:*) select_instance "$instance_entry" ;; *) continue ;; esac
    read_instance_status || return 1
    # A stop would delete an ephemeral instance.
    [ "$instance_status" = running ] && ! is_instance_ephemeral || continue
    case $starts_before in *" $(print_instance_start) "*) continue ;; esac
    stop_selected_instance || continue
    record_power RUNNING || return 1
    late_labels="$late_labels,$instance_label"
  done
}

# These three read the response that read_instance_status has left.
is_instance_frozen() { [ "$(select_json_in "$lxd_response" metadata/status_code)" = 110 ]; }

is_instance_ephemeral() { [ "$(select_json_in "$lxd_response" metadata/ephemeral)" = true ]; }

# Prints a word that changes whenever the selected instance is started.
print_instance_start() { printf '%s@%s' "$instance_key" "$(select_json_in "$lxd_response" metadata/last_used_at)"; }
