# Calls the site's own check with the run's ID and, as PROJECT/NAME, each instance that runs on this member. The check
# continues if the connection is lost. A step that is sent again calls it again, or waits for the running one.
. lib/maintenance.sh
. lib/site-checks.sh

BEFORE_STOP_VALID_SECONDS=300

define_site_check() {
  describe instances change
  required run is_run_id; run_id=$value
  required name is_one_of before-stop after-start; check_name=$value
  required limit is_wait_seconds; limit_s=$value
  # It is locked while the check runs, and then has its exit code.
  check_status_file="$LOCKSTEP_DIR/$run_id/$check_name.status"
  check_log="$LOCKSTEP_DIR/$run_id/$check_name.log"
}

# Needs the status file locked as descriptor 9.
start_site_check() {
  [ "$(print_site_check_state "$check_name")" = ready ] || refused reason=site-check-unusable
  read_own_member || refused reason=not-serving
  list_running_here || refused reason=no-answer
  echo started >"$check_status_file" || failed reason=write
  (
    trap '' HUP
    umask 022
    # shellcheck disable=SC2046 # A label has no spaces or wildcards.
    cd / && timeout -k 10 "$limit_s" "$SITE_CHECKS_DIR/$check_name" "$run_id" \
      $(echo "$running_here" | tr , '\n' | sed -n 's|^[^/][^/]*$|default/&|; /./p') 9<&-
    echo $? >"$check_status_file"
  ) </dev/null >"$check_log" 2>&1 &
}

await_site_check() {
  flock -w "$POLL_WAIT_SECONDS" "$check_status_file" true || still_pending reason=site-check-running
  check_status=$(first_line "$check_status_file")
  [ -n "$check_status" ] || not_done
  check_output=$(tail -c 1500 "$check_log")
  [ -z "$check_output" ] || printf '%s\n' "$check_output"
  case $check_status in
    0) finish_done ;;
    124 | 137) set -- reason=site-check-timeout ;;
    started) set -- reason=site-check-interrupted ;;
    *) set -- reason=site-check-failed "exit=$check_status" ;;
  esac
  # shellcheck disable=SC2046 # The values have no spaces, and `set -f` prevents wildcard expansion.
  set -f && failed "$@" $(print_error_values "$(printf '%s' "$check_output" | tail -n 4 | tail -c 380)")
}

run_site_check() {
  mkdir -p "${check_status_file%/*}" && : >>"$check_status_file" || failed reason=write
  exec 9<"$check_status_file"
  if flock -w 2 9; then start_site_check; fi
  exec 9<&-
  await_site_check
}

# Lockstep may ask for the result hours after the check has ended.
is_outdated_permission() {
  [ "$check_name:$(first_line "$check_status_file")" = before-stop:0 ] &&
    [ $(($(date +%s) - $(stat -c %Y "$check_status_file"))) -gt "$BEFORE_STOP_VALID_SECONDS" ]
}

check_site_check() {
  [ -e "$check_status_file" ] || not_done
  if is_outdated_permission; then not_done; fi
  await_site_check
}
