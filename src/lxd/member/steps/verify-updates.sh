# Checks that the staged updates are the approved ones, before any host changes.
. lib/host-updates.sh

define_verify_updates() {
  describe packages read
  required run is_run_id; run_id=$value
  required sha256 is_sha256; approved_sha256=$value
}

run_verify_updates() {
  use_run_updates_dir
  require_approved_files
  finish_done
}

check_verify_updates() { not_done; }
