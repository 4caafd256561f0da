# Waits after a reboot until LXD is ready and its storage pools and networks are available, because LXD reports ready
# without them, and until the leader has recorded a heartbeat, because instances cannot move to an offline member.
# With if-moved=yes, it needs no heartbeat if no instance has to move back.
# It must be the same revision as before: LXD's own version check skips an evacuated member.
. lib/reboot-request.sh
. lib/resources.sh

define_await_online() {
  describe any read
  required run is_run_id; run_id=$value
  required revision is_revision; planned_revision=$value
  optional if-moved is_one_of yes; is_only_if_moved=$value
}

# Sets $newly_unavailable to the pools and networks that were available before the reboot, each preceded by a comma.
list_newly_unavailable() {
  percent_encode_hex "$own_name_hex"
  find_unavailable_resources "$percent_encoded" || return 1
  newly_unavailable=
  for resource in $(printf '%s' "$unavailable" | tr , ' '); do
    case $unavailable_before in *,"$resource",*) ;; *) newly_unavailable="$newly_unavailable,$resource" ;; esac
  done
}

has_heartbeat_since_start() {
  daemon_started_at=$(print_daemon_start) || return 1
  count_rows nodes "hex(name)='$own_name_hex' AND CAST(strftime('%s',heartbeat) AS INTEGER)>=$daemon_started_at" &&
    [ "$row_count" = 1 ]
}

# A package has its version instead.
print_current_revision() {
  is_snap || { find_package; dpkg-query -W -f '${Version}' "$PACKAGE"; return; }
  current_revision=$(readlink "$SNAP_DIR/current")
  echo "${current_revision##*/}"
}

run_await_online() {
  load_reboot_request
  deadline=$(($(date +%s) + POLL_WAIT_SECONDS))
  while :; do
    if ! read_own_member; then
      set -- reason=not-ready
    elif needs_other_members && ! has_heartbeat_since_start; then
      set -- reason=no-heartbeat
    elif ! list_newly_unavailable; then
      set -- reason=no-answer
    else
      [ "$(print_current_revision)" = "$planned_revision" ] || failed reason=revision
      [ -n "$newly_unavailable" ] || finish_done
      set -- reason=resources-down "$(print_label_value resources "$newly_unavailable")"
    fi
    [ "$(date +%s)" -lt "$deadline" ] || still_pending "$@"
    sleep 0.2
  done
}

check_await_online() { run_await_online; }
