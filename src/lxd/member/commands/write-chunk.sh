# Writes standard input to its place in the draft of a file that the run receives (lib/transfer.sh). Repeating a chunk
# is harmless. The step `receive-file` checks the complete draft.
#
#   chunk=N   the number of the chunk, starting at 0, which begins a new draft
. lib/transfer.sh

define_write_chunk() {
  describe disaster change
  READS_INPUT=yes
  required run is_run_id; run_id=$value
  required file is_transfer_name; select_transfer "$value"
  required chunk is_integer 0 $((MAX_TRANSFER_CHUNKS - 1)); chunk_number=$value
}

run_write_chunk() {
  mkdir -p "${transfer_file%/*}" || failed reason=folder
  [ "$chunk_number" != 0 ] || rm -f "$transfer_file.draft"
  if ! timeout -k 1 300 dd of="$transfer_file.draft" bs="$TRANSFER_CHUNK_BYTES" seek="$chunk_number" count=1 \
    iflag=fullblock conv=notrunc status=none; then
    rm -f "$transfer_file.draft"
    failed reason=write
  fi
  finish_done
}
