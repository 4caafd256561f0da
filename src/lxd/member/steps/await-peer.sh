# Waits until this member can forward a request to another one. After a restart of that member, LXD needs a heartbeat to
# reconnect. Until then, a restore would stop an instance and fail to move it ("Missing event connection").
# With if-moved=yes, it does not wait if no instance has to move back.
. lib/maintenance.sh
. lib/resources.sh

define_await_peer() {
  describe any read
  required member is_encoded_member_name; encoded_member=$value
  optional if-moved is_one_of yes; is_only_if_moved=$value
}

run_await_peer() {
  deadline=$(($(date +%s) + POLL_WAIT_SECONDS))
  while :; do
    set -- reason=not-serving
    if is_ready; then
      needs_other_members || finish_done
      call_lxd_api 15 GET "/1.0?target=$encoded_member" && finish_done
      set -- reason=peer-unreachable "$(print_error_values "$lxd_error")"
    fi
    [ "$(date +%s)" -lt "$deadline" ] || still_pending "$@"
    sleep 0.5
  done
}

check_await_peer() { run_await_peer; }
