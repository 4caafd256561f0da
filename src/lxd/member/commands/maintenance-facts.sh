# Reports what decides whether this member may stop: its running operations, its instances, and the Ceph and OVN daemons
# on its host. It also names the site's checks and the services that run replaced files. It answers in the probe's
# output format and changes nothing.
. lib/ceph.sh
. lib/inhibitors.sh
. lib/outdated-services.sh
. lib/site-checks.sh
. probe/frame.sh
. probe/processes.sh
. probe/services.sh
. probe/workload.sh

define_maintenance_facts() {
  describe none read
  required nonce is_nonce; nonce=$value
}

run_maintenance_facts() {
  create_parts_dir
  record_probe_start
  { (collect_processes); collect_workload; } &
  collect_ceph &
  collect_ovn nb &
  collect_ovn sb &
  { print_inhibitors >"$parts_dir/inhibitors"; add_part inhibitors $?; } &
  capture_unlimited outdated print_outdated_services &
  { echo "boot-id $(first_line "$PROC/sys/kernel/random/boot_id")"; print_site_checks; } >"$parts_dir/boot"
  add_part boot 0
  wait
  print_frame
}

# The part `ceph` is empty if the host runs no OSD and no monitor. Stopping it then cannot affect Ceph.
collect_ceph() {
  if ! has_ceph_process ceph-osd && ! has_ceph_process ceph-mon; then
    add_part ceph 0
    return 0
  fi
  read_ceph_daemons 2>"$parts_dir/ceph.err" || { add_part ceph $?; return 0; }
  printf 'osds %s\nmonitors %s\n' "$ceph_osds" "$ceph_monitors" >"$parts_dir/ceph"
  add_part ceph 0
  # shellcheck disable=SC2086 # The lists are split on purpose.
  {
    [ -z "$ceph_osds" ] || capture_ceph_verdict ceph-osd osd ok-to-stop $ceph_osds &
    wait_if_slow
    [ -z "$ceph_monitors" ] || capture_ceph_verdict ceph-mon mon ok-to-stop $ceph_monitors &
    wait_if_slow
  }
  { call_ceph pg stat >"$parts_dir/ceph-pgs" 2>"$parts_dir/ceph-pgs.err"; add_part ceph-pgs $?; } &
  wait_if_slow
  call_ceph osd dump >"$parts_dir/osd-dump" 2>"$parts_dir/ceph-flags.err"
  add_part ceph-flags $?
  grep -aE '^(flags |osd\.[0-9]+ .*noout)' "$parts_dir/osd-dump" >"$parts_dir/ceph-flags"
  wait
}

# Ceph's client takes much CPU time to start. On a slow host, four at once would all exceed their limit.
wait_if_slow() { [ "$extra_s" = 0 ] || wait; }

# capture_ceph_verdict PART ARGUMENT...: the exit code is the verdict, and standard error has the reason.
capture_ceph_verdict() {
  part=$1
  shift
  call_ceph "$@" >/dev/null 2>"$parts_dir/$part.err"
  add_part "$part" $?
}
