# Completes a file that Lockstep has copied from another member with `read-chunk` and `write-chunk`.
#
#   from=MEMBER     the source, for the approver and the journal
#   sha256=SHA256   the hash that the source recorded. Lockstep adds it to the approved call after copying.
. lib/transfer.sh

define_receive_file() {
  describe disaster change
  required run is_run_id; run_id=$value
  required file is_transfer_name; select_transfer "$value"
  required from is_person
  optional sha256 is_sha256; expected_sha256=$value
}

run_receive_file() {
  [ -n "$expected_sha256" ] || reject 'missing argument sha256' reason=bad-argument key=sha256
  if ! has_sha256 "$transfer_file.draft" "$expected_sha256"; then
    rm -f "$transfer_file.draft"
    if is_transfer_intact && [ "$transfer_sha256" = "$expected_sha256" ]; then already "sha256=$transfer_sha256"; fi
    failed reason=transfer-hash
  fi
  publish_transfer "$transfer_file.draft" "$expected_sha256" || failed reason=write
  finish_done "sha256=$expected_sha256"
}

check_receive_file() {
  is_transfer_intact && finish_done "sha256=$transfer_sha256"
  not_done
}
