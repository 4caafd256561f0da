# Archives the raft log that this run has rewritten, so that Lockstep can copy it to the other survivors.
. lib/raft-rewrite.sh
. lib/transfer.sh

define_publish_raft_log() {
  describe disaster change
  required run is_run_id; run_id=$value
  select_transfer database
}

run_publish_raft_log() {
  if is_transfer_intact; then already "sha256=$transfer_sha256"; fi
  require_lxd_stopped
  require_raft_rewritten
  log_files=$(cd "$RAFT_DIR" && printf '%s\n' * | grep -xE "$RAFT_LOG_FILE_PATTERN") || failed reason=listing
  # shellcheck disable=SC2086 # The names are split on purpose, and the pattern has narrowed them.
  if ! tar -C "$RAFT_DIR" -czf "$transfer_file.draft" $log_files; then
    rm -f "$transfer_file.draft"
    failed reason=tar
  fi
  archive_sha256=$(sha256sum <"$transfer_file.draft") || failed reason=sha256
  publish_transfer "$transfer_file.draft" "${archive_sha256%% *}" || failed reason=write
  finish_done "sha256=${archive_sha256%% *}"
}

check_publish_raft_log() {
  is_transfer_intact && finish_done "sha256=$transfer_sha256"
  not_done
}
