# Ends the processes that a restore leaves behind. The daemons accept a move of an instance that is starting, and a restore
# starts an instance without checking where it is. The record then goes to another member while the process stays here,
# where the daemon can no longer stop it, and the next start runs the instance twice.
#
# A process is ended only if the restore has announced its start, no user has started the instance here since, and the
# cluster no longer records the instance here.
. lib/instance-events.sh
. lib/left-volumes.sh
. lib/maintenance.sh
. lib/processes.sh
. lib/stopping.sh

ENDED_FILE="$MAINTENANCE_DIR/ended"
PROCESS_END_SECONDS=30
AUTORESTART_SECONDS=10

# Watches for as long as events are recorded, because a user may start the instance as soon as the move has ended.
start_stray_watch() {
  rm -f "$ENDED_FILE"
  (
    exec 8>&- 9<&-
    while flock -w 0.3 "$EVENTS_FILE" true; [ $? = 1 ]; do end_stray_processes "$(cat "$EVENTS_FILE")"; done
  ) &
}

# Looks once more after the recording has ended, and adds the instances whose process was ended to $ended_labels.
finish_stray_watch() {
  end_stray_processes "$events"
  [ ! -s "$ENDED_FILE" ] || ended_labels="$ended_labels,$(sort -u "$ENDED_FILE" | paste -sd ,)"
  rm -f "$ENDED_FILE"
}

# list_own_starts EVENTS: sets $own_starts to the labels of the instances whose latest start on this member was the
# restore's, one per line.
list_own_starts() {
  own_starts=$(printf '%s\n' "$1" | tr ' ' '\n' | awk -F : '
    $1 == "Starting" || $1 == "user-start" { latest[$2] = $1 }
    END { for (label in latest) if (latest[label] == "Starting") print label }')
}

# A move changes the record only after it has copied the disk, so this has no time limit. It asks for each project, because
# LXD before 5.0.3 ignores all-projects.
await_moves_of_own_starts() {
  list_own_starts "$(cat "$EVENTS_FILE")"
  [ -n "$own_starts" ] || return 0
  # The daemon may have accepted a move for which it has not created the operation yet.
  sleep 1
  for own_project in $(printf '%s\n' "$own_starts" | sed 's,^[^/]*$,default,; s,/.*,,' | sort -u); do
    while :; do
      list_moving_labels "$own_project" || return 1
      [ -n "$moving_labels" ] && printf '%s\n' "$own_starts" | grep -qxF "$moving_labels" || break
      sleep 0.3
    done
  done
}

# list_moving_labels PROJECT: sets $moving_labels to the labels of its instances that are being moved, one per line.
list_moving_labels() {
  call_lxd_api 15 GET "/1.0/operations?recursion=1&project=$1" || return 1
  moving_labels=$(select_json_in "$lxd_response" 'metadata/*/*' description status resources/instances metadata/entity_url |
    grep -E "Migrating instance.,.status.:.($ACTIVE_STATUSES)" | grep -oE '/instances/[A-Za-z0-9-]+' |
    sed "s,^/instances,$1,; s,^default/,,")
}

# end_stray_processes EVENTS
end_stray_processes() {
  list_own_starts "$1"
  [ -n "$own_starts" ] && list_instance_entries || return 0
  for instance_label in $own_starts; do
    if ! is_recorded_here && is_stray_process; then end_stray_process; fi
  done
}

# The process is read first: it must be older than the record that places the instance elsewhere.
is_stray_process() {
  find_instance_process
  [ -n "$init_pid" ] && list_instance_entries && ! is_recorded_here
}

is_recorded_here() { printf '%s\n' "$instance_entries" | grep '^here:' | cut -d : -f 5 | grep -qxF "$instance_label"; }

# The daemon takes the end of the process for a crash of the instance. It records a stop, which is undone here, and applies
# boot.autorestart on this member, at most ten times.
end_stray_process() {
  stray_entry=$(printf '%s\n' "$instance_entries" | awk -F : -v label="$instance_label" '$5 == label')
  volume_name=$(print_volume_name)
  kill_instance_process || return 1
  echo "$instance_label" >>"$ENDED_FILE"
  if [ -n "$stray_entry" ]; then
    select_instance "$stray_entry"
    while await_autorestart; do kill_instance_process || return 1; done
    [ "$instance_power" = off ] || record_power RUNNING
  fi
  unmount_volumes "$volume_name"
}

# Also waits for the daemon's stop hook, with which a container's monitor ends.
kill_instance_process() {
  unmap_ceph_volumes "$volume_name" && send_signal KILL "$init_pid" || return 1
  process_deadline=$(($(date +%s) + PROCESS_END_SECONDS))
  while [ -e "$PROC/$process_pid" ]; do
    [ "$(date +%s)" -lt "$process_deadline" ] || return 1
    sleep 0.1
  done
}

# Succeeds if the daemon starts the selected instance on this member again, and the record still places it elsewhere.
await_autorestart() {
  call_lxd_api 15 GET "$instance_path$instance_query" || return 1
  select_json_in "$lxd_response" metadata/expanded_config/boot.autorestart | grep -qixE 'true|1|yes|on' || return 1
  autorestart_deadline=$(($(date +%s) + AUTORESTART_SECONDS))
  until is_stray_process; do
    [ "$(date +%s)" -lt "$autorestart_deadline" ] || return 1
    sleep 0.3
  done
}

# Sets $process_pid to the selected instance's monitor or QEMU on this member, and $init_pid to the process with which the
# instance ends. The latter is empty unless it runs here: a monitor also exists while the daemon's hooks run.
find_instance_process() {
  process_pid='' init_pid='' name_pattern=$(print_volume_name | sed 's/[.]/[.]/g')
  monitor_pattern="^\[lxc monitor\] ${DATA_DIR#"$ROOT"}/containers $name_pattern *\$"
  qemu_pattern="/${DATA_DIR##*/}/(logs/|run/)?$name_pattern/qemu[.]pid\$"
  list_own_processes
  # shellcheck disable=SC2086 # The list is split on purpose.
  for process_match in $(cd "$PROC" && timeout 5 grep -lsazE "$monitor_pattern|$qemu_pattern" $own_cmdlines); do
    process_pid=${process_match%/cmdline}
    grep -qsaF '[lxc monitor]' "$PROC/$process_match" || { init_pid=$process_pid; return 0; }
    for child_pid in $(first_line "$PROC/$process_pid/task/$process_pid/children"); do
      # shellcheck disable=SC3013 # dash and BusyBox have -ef, and POSIX has since 2024.
      [ "$PROC/$child_pid/ns/pid" -ef "$PROC/self/ns/pid" ] || { init_pid=$child_pid; return 0; }
    done
  done
}
