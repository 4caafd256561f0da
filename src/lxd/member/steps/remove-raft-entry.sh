# Removes an address that no member has from the raft configuration, as `lxd cluster remove-raft-node` does. Only the
# leader can, and the leader may change, so the step runs on every online member. It is done when the member's own copy
# of the configuration no longer has the address. The other members drop it with the leader's next heartbeat.
#
#   address=HOST:PORT  with the brackets of an IPv6 address as %5B and %5D
. lib/dead-member.sh

define_remove_raft_entry() {
  describe disaster change
  required address is_encoded_address; encoded_address=$value
  required wait is_wait_seconds; wait_seconds=$value
  raft_address=$encoded_address
  case $raft_address in %5B*)
    raft_address=${raft_address#%5B}
    raft_address="[${raft_address%\%5D*}]:${raft_address##*:}" ;;
  esac
}

is_encoded_address() {
  printf '%s\n' "$value" | grep -qxE '(%5B[0-9A-Fa-f:.]{2,45}%5D|[A-Za-z0-9][A-Za-z0-9.-]{0,252}):[0-9]{1,5}'
}

# Returns 0 if the entry is gone, 1 if it is there, and 2 if that is unknown.
is_raft_entry_gone() {
  is_ready && raft_entries=$(print_raft_addresses) || return 2
  ! printf '%s\n' "$raft_entries" | grep -qxF "raft:$raft_address"
}

run_remove_raft_entry() {
  is_raft_entry_gone && already
  raft_deadline=$(($(date +%s) + wait_seconds)) raft_error=
  while :; do
    is_ready || refused reason=not-serving
    count_rows nodes "address='$raft_address'" || failed reason=no-answer
    [ "$row_count" = 0 ] || refused reason=raft-entry-in-use
    call_lxd_api 10 DELETE "/internal/cluster/raft-node/$encoded_address"
    case $lxd_error in '' | *[Nn]'ot leader'* | *'No raft node'*) ;; *) raft_error=$lxd_error ;; esac
    is_raft_entry_gone && finish_done
    [ "$(date +%s)" -lt "$raft_deadline" ] ||
      waiting reason=raft-entry-remains ${raft_error:+"$(print_error_values "$raft_error")"}
    sleep 1
  done
}

check_remove_raft_entry() {
  is_raft_entry_gone
  case $? in 0) finish_done ;; 1) not_done ;; esac
  cannot_tell reason=not-serving
}
