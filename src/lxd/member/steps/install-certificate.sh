# Replaces cluster.crt and cluster.key with the run's pair. A running LXD keeps the old pair until it is restarted.
#
# Both files are written next to the old ones and then renamed. Neither may be missing at any time, because a starting
# LXD would create a pair of its own or fall back on its server certificate.
#
#   previous=SHA256|none   the certificate that the member had when the run was planned
. lib/certificate.sh

define_install_certificate() {
  describe disaster change
  required run is_run_id; run_id=$value
  required previous is_previous_fingerprint; previous_fingerprint=$value
  select_certificate_files
}

run_install_certificate() {
  lock_pair_dir
  require_prepared_pair
  is_pair_installed && already "fingerprint=$new_fingerprint"
  require_certificate "$previous_fingerprint" "$new_fingerprint"
  trap 'rm -f "$CLUSTER_CERTIFICATE.lockstep" "$CLUSTER_KEY.lockstep"' EXIT
  # Between the two renames, the key does not match the certificate.
  trap '' HUP INT TERM
  write_certificate_draft cluster.key 0600 && write_certificate_draft cluster.crt 0644 || failed reason=write
  mv -f "$CLUSTER_KEY.lockstep" "$CLUSTER_KEY" && mv -f "$CLUSTER_CERTIFICATE.lockstep" "$CLUSTER_CERTIFICATE" &&
    sync "$DATA_DIR" && is_pair_installed || failed reason=write
  finish_done "fingerprint=$new_fingerprint"
}

check_install_certificate() {
  require_no_certificate_step
  is_pair_installed && finish_done
  not_done
}

# write_certificate_draft NAME MODE
write_certificate_draft() {
  rm -f "$DATA_DIR/$1.lockstep" &&
    cat "$pair_dir/$1" >"$DATA_DIR/$1.lockstep" &&
    chmod "$2" "$DATA_DIR/$1.lockstep" &&
    sync "$DATA_DIR/$1.lockstep" &&
    [ "$(sha256sum <"$pair_dir/$1")" = "$(sha256sum <"$DATA_DIR/$1.lockstep")" ]
}
