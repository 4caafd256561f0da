# Records what happens to instances during an evacuation or a restore, from the daemon's events about operations.
. lib/maintenance.sh

EVENTS_FILE="$MAINTENANCE_DIR/events"
# An operation begins as `Pending`, in LXD 6.7 as `Operation created`, and from 6.8 as `Running`.
ACTIVE_STATUSES='Pending|Operation created|Running'

# A restore stops an instance exactly as a user does, and only its progress messages show which ones it has stopped.
# This records them in $EVENTS_FILE until descriptor 8 is closed, which also happens if this process is killed.
start_event_recording() {
  exec 8>"$EVENTS_FILE" && flock 8 || return 1
  # shellcheck disable=SC2094 # The file is only locked, not read.
  (
    exec 8>&- 9<&-
    {
      "$CLIENT" monitor local: --all-projects --type=operation --format=json --debug 2>&1 &
      flock "$EVENTS_FILE" true
      kill "$!"
    } | filter_events >>"$EVENTS_FILE"
  ) &
  # If the client takes more than a second to connect, the record may lack the word `begin`.
  connection_checks=0
  until [ -s "$EVENTS_FILE" ] || [ "$connection_checks" = 20 ]; do
    sleep 0.05
    connection_checks=$((connection_checks + 1))
  done
}

# Sets $events to the recorded words, each between spaces. It also waits for the other processes that read them.
end_event_recording() {
  exec 8>&-
  wait
  events=" $(tr '\n' ' ' <"$EVENTS_FILE")"
  rm -f "$EVENTS_FILE"
}

# Events contain the secrets of sessions, so only these words are kept, in this order:
#
#   connected                                        the client's debug log says that it receives events
#   begin                                            the record has all progress of the evacuation or restore
#   Stopping:LABEL, Migrating:LABEL, Starting:LABEL  its progress
#   user-start:LABEL                                 among those, a user started it here or began to move it here afterward
#   conflict                                         an instance that it handled had an operation that it never makes
#   user-stop:LABEL                                  a user stopped or froze such an instance, and has not started it since
#   stop:LABEL                                       an operation stopped such an instance at any time
#
# LXD announces its own stop or start before it creates an operation for it, so an earlier operation is a user's. An
# evacuation stops instances without one. An operation's first event marks its creation, whatever its status.
filter_events() {
  # Without this option, mawk waits for a full buffer of input. Other versions ignore it.
  awk -W interactive -v own_name="$server_name" '
    function report(word) { print word; fflush() }
    function read_field(name) {
      return match($0, "\"" name "\":\"[^\"]*") ? substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 4) : ""
    }
    function to_label(project, name) { return (project == "default" || project == "" ? "" : project "/") name }
    !/^[{]/ {
      if (/Connected to the websocket/) report("connected")
      next
    }
    {
      description = read_field("description"); status = read_field("status")
      is_new = !seen[read_field("id")]++
    }
    description ~ /^(Evacuating|Restoring) cluster member$/ {
      gsub(/\\"/, "|")
      has_progress = match($0, /(Stopping|Migrating|Starting) [|][^|]+[|] in project [|][^|]+[|]/)
      if (is_new && !has_progress) print "begin"
      if (!has_progress) next
      is_evacuation = description ~ /^Evacuating/
      split(substr($0, RSTART, RLENGTH), part, / ?[|]/)
      label = to_label(part[4], part[2])
      if (phase[label] != part[1]) report(part[1] ":" label)
      handled[label] = phase[label] = part[1]
      if (part[1] != "Migrating") announced[label] = 1
      next
    }
    match($0, /\/1[.]0\/instances\/[A-Za-z0-9-]+/) {
      name = substr($0, RSTART + 15, RLENGTH - 15)
      label = to_label(read_field("project"), name)
      if (description ~ /^(Snapshotting|Restarting|Updating|Backing up|Rebuilding) instance$| snapshot$/) used[label] = 1
      is_start = description ~ /^(Starting|Restarting) instance$/ && status == "Success" || description == "Creating instance"
      if (is_start && phase[label] == "Starting" && read_field("location") == own_name) report("user-start:" label)
      if (description ~ /^(Restarting|Unfreezing) instance$/) stop_id[label] = stopped[label] = ""
      if (description == "Starting instance" && (phase[label] != "Starting" || status == "Failure"))
        stop_id[label] = stopped[label] = ""
      if (description !~ /^(Stopping|Freezing) instance$/) next
      is_users = !(label in announced) || is_evacuation && phase[label] == "Stopping"
      if (is_new && is_users) stop_id[label] = read_field("id")
      if (is_new && phase[label] == "Starting") stop_id[label] = stopped[label] = ""
      if (status == "Success" && stop_id[label] == read_field("id")) stopped[label] = 1
      if (status == "Success") has_stop[label] = 1
    }
    END {
      for (label in used) if (label in handled) print "conflict"
      for (label in stopped) if (stopped[label] && label in announced) print "user-stop:" label
      for (label in has_stop) if (label in handled) print "stop:" label
    }'
}
