# Waits until this host's OVN database servers have joined their cluster, know a leader and have applied its log.
. lib/ovn.sh

define_await_ovn() {
  describe any read
  required databases is_list_of 2 is_one_of nb sb; ovn_databases=$value
  required wait is_wait_seconds; wait_s=$value
}

run_await_ovn() {
  deadline=$(($(date +%s) + wait_s))
  until has_ovn_recovered; do
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=ovn-not-ready "database=$ovn_database"
    sleep 1
  done
  finish_done
}

check_await_ovn() {
  has_ovn_recovered || not_done "database=$ovn_database"
  finish_done
}

has_ovn_recovered() {
  for ovn_database in "${ovn_databases%,*}" "${ovn_databases#*,}"; do
    find_ovn_socket "$ovn_database" || return 1
    ovn_matches=$(print_ovn_status "$ovn_database" |
      grep -acxE 'Status: cluster member|Leader: (self|[0-9a-f]{4})|Entries not yet applied: 0')
    [ "$ovn_matches" = 3 ] || return 1
  done
}
