# Checks that the staged updates are the approved ones, before any host changes.
. lib/host-updates.sh

define_verify_updates() {
  describe packages read
  required sha256 is_sha256; approved_sha256=$value
}

run_verify_updates() {
  use_updates_dir "$UPDATES_DIR"
  require_approved_files
  finish_done
}

check_verify_updates() { not_done; }
