# Replaces a stopped survivor's raft log with the rewritten one that the run has received. It first locks the dead
# members out, so that the member can find only the new leader.
#
# The files are replaced in place and the metadata is overwritten, never removed. Without metadata, the member with raft
# ID 1 would found a new, empty database if the host lost power at that moment and LXD started.
. lib/lockout.sh
. lib/raft-rewrite.sh
. lib/transfer.sh

define_replace_raft_log() {
  describe disaster change
  required run is_run_id; run_id=$value
  define_lockout
  select_transfer database
  unpacked_dir="$transfer_file.unpacked"
  # The output of sha256sum for the received files.
  log_checksums="$LOCKSTEP_DIR/$run_id/raft-log.sha256"
}

run_replace_raft_log() {
  require_lxd_stopped
  has_received_raft_log && already
  is_transfer_intact || refused reason=no-transfer-file
  unpack_raft_log
  begin_raft_change "$LOCKSTEP_DIR/$run_id/replace-raft-log.begun"
  prepare_lockout
  lock_out copy
  (cd "$unpacked_dir" && sha256sum -- *) >"$log_checksums" && sync "$log_checksums" && mkdir -p "$RAFT_DIR" ||
    failed reason=write

  rm -f "$RAFT_DIR"/open-* "$RAFT_DIR"/snapshot-* "$RAFT_DIR"/????????????????-???????????????? || failed reason=remove
  for raft_file in "$unpacked_dir"/*; do
    # The run's directory may be on another file system, from which mv would not be atomic.
    mv -f "$raft_file" "$RAFT_DIR/.lockstep" && sync "$RAFT_DIR/.lockstep" &&
      mv -f "$RAFT_DIR/.lockstep" "$RAFT_DIR/${raft_file##*/}" || failed reason=write
  done
  for raft_file in metadata1 metadata2; do
    grep -q "  $raft_file\$" "$log_checksums" || rm -f "$RAFT_DIR/$raft_file" || failed reason=remove
  done
  sync "$RAFT_DIR" && rm -rf "$unpacked_dir" || failed reason=write
  has_received_raft_log || failed reason=raft-log-differs
  finish_done "files=$(($(wc -l <"$log_checksums")))"
}

check_replace_raft_log() {
  has_received_raft_log && finish_done
  not_done
}

# Tests that the member has exactly the received files.
has_received_raft_log() {
  [ -s "$log_checksums" ] && [ -d "$RAFT_DIR" ] || return 1
  (
    cd "$RAFT_DIR" || exit 1
    log_files=$(printf '%s\n' * | grep -xE "$RAFT_LOG_FILE_PATTERN|open-[0-9]+") || exit 1
    # shellcheck disable=SC2086 # The names are split on purpose, and the pattern has narrowed them.
    [ "$(sha256sum -- $log_files)" = "$(cat "$log_checksums")" ]
  )
}

# The caller chooses the archive's content, so it may hold only regular files with the names of a raft log.
unpack_raft_log() {
  archived_names=$(tar -tzf "$transfer_file") && archived_entries=$(tar -tvzf "$transfer_file") ||
    refused reason=not-a-raft-log
  if printf '%s\n' "$archived_names" | grep -qvxE "$RAFT_LOG_FILE_PATTERN" ||
    printf '%s\n' "$archived_entries" | grep -qv '^-' ||
    ! printf '%s\n' "$archived_names" | grep -q '^metadata'; then
    refused reason=not-a-raft-log
  fi
  rm -rf "$unpacked_dir" && mkdir "$unpacked_dir" &&
    tar -C "$unpacked_dir" --no-same-owner --no-same-permissions -xzf "$transfer_file" &&
    chmod 600 "$unpacked_dir"/* || failed reason=write
}
