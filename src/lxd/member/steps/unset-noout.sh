# Clears `noout` on the OSDs on which this run set it.
. lib/noout.sh

define_unset_noout() {
  describe service change
  required run is_run_id; run_id=$value
}

run_unset_noout() {
  load_noout_record "$run_id" || already
  # shellcheck disable=SC2086 # The list is split on purpose.
  [ -z "$noout_osds" ] || call_ceph osd unset-group noout $noout_osds || failed reason=ceph-command
  rm -f "$noout_file" || failed reason=mark
  finish_done
}

check_unset_noout() {
  if load_noout_record "$run_id"; then not_done; fi
  finish_done
}
