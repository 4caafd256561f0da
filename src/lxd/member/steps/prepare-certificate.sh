# Checks that this member can use the run's pair, by its own clock, and keeps a copy of its current pair in the run's
# directory. LXD's files are not changed.
#
#   previous=SHA256|none   the certificate that the member had when the run was planned
. lib/certificate.sh

define_prepare_certificate() {
  describe disaster change
  required run is_run_id; run_id=$value
  required previous is_previous_fingerprint; previous_fingerprint=$value
  select_certificate_files
}

run_prepare_certificate() {
  lock_pair_dir
  read_new_fingerprint || refused reason=no-transfer-file
  unpack_pair "$transfer_file"
  [ ! -d "$previous_pair_dir" ] || already
  require_certificate "$previous_fingerprint"
  # The directory gets its name last, so that it is either complete or absent.
  mkdir -p "$pair_dir/previous" || failed reason=folder
  for pair_file in cluster.crt cluster.key; do
    [ -f "$DATA_DIR/$pair_file" ] || continue
    cat "$DATA_DIR/$pair_file" >"$pair_dir/previous/$pair_file" && sync "$pair_dir/previous/$pair_file" ||
      failed reason=write
  done
  mv "$pair_dir/previous" "$previous_pair_dir" && sync "$previous_pair_dir" "$LOCKSTEP_DIR/$run_id" ||
    failed reason=write
  finish_done
}

check_prepare_certificate() {
  require_no_certificate_step
  [ -d "$previous_pair_dir" ] && finish_done
  not_done
}
