# Waits until this host's OSDs are up, its monitors are in the quorum, and all placement groups are active and clean.
. lib/noout.sh

define_await_ceph() {
  describe any read
  required wait is_wait_seconds; wait_s=$value
}

run_await_ceph() {
  deadline=$(($(date +%s) + wait_s))
  until has_ceph_recovered; do
    [ "$(date +%s)" -lt "$deadline" ] || waiting "reason=$ceph_problem"
    sleep 2
  done
  finish_done
}

check_await_ceph() {
  has_ceph_recovered || not_done "reason=$ceph_problem"
  finish_done
}

# Sets $ceph_problem if it fails. Ceph reports an OSD that died as up for a while, so its process must exist too.
has_ceph_recovered() {
  ceph_problem=ceph-command
  read_ceph_daemons && [ -n "$ceph_osds$ceph_monitors" ] || return 1
  if [ -n "$ceph_osds" ]; then
    read_osd_map || return 1
    ceph_problem=ceph-osd-down
    has_ceph_process ceph-osd || return 1
    for osd_id in $ceph_osds; do
      # An OSD that is both down and out was taken out of service earlier, and holds no data that Ceph still needs.
      printf '%s\n' "$osd_map" | grep -aqE "^osd\\.$osd_id +(up|down +out) " || return 1
    done
  fi
  ceph_problem=ceph-monitor-down
  [ -z "$ceph_monitors" ] || ceph_quorum=$(call_ceph quorum_status -f json | select_json quorum_names)
  for monitor_id in $ceph_monitors; do
    case $ceph_quorum in *"\"$monitor_id\""*) ;; *) return 1 ;; esac
  done
  # For example `9 pgs: 8 active+clean, 1 active+clean+scrubbing; 0 B data`.
  ceph_problem=ceph-not-clean
  call_ceph pg stat | grep -aqE '^[0-9]+ pgs: ([0-9]+ active\+clean(\+(scrubbing|deep|snaptrim|snaptrim_wait))*(, )?)*;'
}
