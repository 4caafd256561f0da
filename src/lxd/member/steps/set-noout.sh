# Sets `noout` on those OSDs of this host that do not have it.
. lib/noout.sh

define_set_noout() {
  describe service change
  required run is_run_id; run_id=$value
}

# A repeated attempt keeps the first record, because it would take the run's own flags for someone else's.
run_set_noout() {
  load_noout_record "$run_id" || record_unflagged_osds
  [ -n "$noout_osds" ] || already
  # shellcheck disable=SC2086 # The list is split on purpose.
  call_ceph osd set-group noout $noout_osds || failed reason=ceph-command
  finish_done
}

record_unflagged_osds() {
  read_ceph_daemons && read_osd_map || failed reason=ceph-command
  unflagged_osds=
  for osd_id in $ceph_osds; do
    has_noout "$osd_id" || unflagged_osds="$unflagged_osds $osd_id"
  done
  mkdir -p "${noout_file%/*}" && echo "$unflagged_osds" >"$noout_file.new" && sync "$noout_file.new" &&
    mv "$noout_file.new" "$noout_file" && load_noout_record "$run_id" || failed reason=mark
}

check_set_noout() {
  load_noout_record "$run_id" || not_done
  read_osd_map || cannot_tell reason=ceph-command
  for osd_id in $noout_osds; do has_noout "$osd_id" || not_done; done
  finish_done
}
