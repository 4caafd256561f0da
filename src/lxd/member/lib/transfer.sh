# Files that a run copies from one member to another. Both ends keep the file in the run's directory, next to its hash.
# Only a file that a step of the run has published can be read, and a received file has no effect until another step
# installs it. When the run ends, Lockstep removes every file whose name starts with `transfer-`.

TRANSFER_CHUNK_BYTES=4194304
# 4 GiB, far more than any LXD database.
MAX_TRANSFER_CHUNKS=1024

is_transfer_name() { is_one_of certificate database; }

# select_transfer NAME: sets $transfer_file to that file of the run $run_id.
select_transfer() {
  transfer_file="$LOCKSTEP_DIR/$run_id/transfer-$1"
}

# Tests that $transfer_file is complete and still has its recorded hash. Sets $transfer_sha256.
is_transfer_intact() {
  transfer_sha256=$(first_line "$transfer_file.sha256")
  [ -n "$transfer_sha256" ] && has_sha256 "$transfer_file" "$transfer_sha256"
}

# has_sha256 FILE SHA256
has_sha256() {
  [ -f "$1" ] && [ "$(sha256sum <"$1")" = "$2  -" ]
}

# publish_transfer DRAFT SHA256: durably makes the draft $transfer_file. The hash comes last, and marks it as complete.
publish_transfer() {
  # An earlier run may have been unable to remove its copies.
  for other_run_dir in "$LOCKSTEP_DIR"/r*; do
    [ "$other_run_dir" = "$LOCKSTEP_DIR/$run_id" ] || [ -L "$other_run_dir" ] || [ ! -d "$other_run_dir" ] ||
      rm -rf "$other_run_dir"/transfer-*
  done
  rm -f "$transfer_file.sha256" &&
    mv -f "$1" "$transfer_file" &&
    sync "$transfer_file" &&
    echo "$2" >"$transfer_file.sha256" &&
    sync "$transfer_file.sha256" "${transfer_file%/*}"
}
