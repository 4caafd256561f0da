# Waits until the given time has passed since this run restored the member, and checks that its instances still run,
# except those that LXD has recorded as stopped. If LXD restarts in the meantime, the time starts again.
. lib/member-state.sh

define_settle() {
  describe any read
  required run is_run_id; run_id=$value
  required seconds is_integer 1 3600; settle_s=$value
  state_action=restore
}

# Sets $settled_at. Both times are on record anyway, so that the step keeps no state of its own.
compute_settle_end() {
  settled_at=0
  for changed_at in $({ stat -c %Y "$state_result_file"; print_daemon_start; } 2>/dev/null); do
    [ $((changed_at + settle_s)) -le "$settled_at" ] || settled_at=$((changed_at + settle_s))
  done
}

run_settle() {
  select_state_files
  deadline=$(($(date +%s) + POLL_WAIT_SECONDS))
  while compute_settle_end && [ "$(date +%s)" -le "$settled_at" ]; do
    [ "$(date +%s)" -lt "$deadline" ] || still_pending reason=settling
    sleep 1
  done
  read_own_member || still_pending reason=not-serving
  is_own_state_change || finish_done
  list_stopped_instances "$state_instances_file" here || still_pending reason=no-answer
  [ -z "$stopped_labels" ] || failed reason=not-running "$(print_label_value stopped "$stopped_labels")"
  # LXD also records a crash as a stop. If several have stopped and none runs, the host may be unable to run instances.
  case $changed_labels in
    ,*,*)
      list_running_here || still_pending reason=no-answer
      [ -n "$running_here" ] || failed reason=none-running "$(print_label_value stopped "$changed_labels")"
      ;;
  esac
  finish_done ${changed_labels:+"$(print_label_value changed "$changed_labels")"}
}

check_settle() { run_settle; }
