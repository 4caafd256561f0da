# Prints one chunk of a file that the run has published (lib/transfer.sh), followed by a newline and the result line,
# which has the size and hash of the whole file. The chunk is secret, so this command counts as a change: it requires
# the run's lock and is written to the journal.
#
#   chunk=N   the number of the chunk, starting at 0
. lib/transfer.sh

define_read_chunk() {
  describe disaster change
  required run is_run_id; run_id=$value
  required file is_transfer_name; select_transfer "$value"
  required chunk is_integer 0 $((MAX_TRANSFER_CHUNKS - 1)); chunk_number=$value
}

run_read_chunk() {
  transfer_sha256=$(first_line "$transfer_file.sha256")
  [ -n "$transfer_sha256" ] && transfer_bytes=$(stat -c %s "$transfer_file") || refused reason=no-transfer-file
  [ "$transfer_bytes" -le $((TRANSFER_CHUNK_BYTES * MAX_TRANSFER_CHUNKS)) ] || refused reason=transfer-too-large
  dd if="$transfer_file" bs="$TRANSFER_CHUNK_BYTES" skip="$chunk_number" count=1 iflag=fullblock status=none
  chunk_code=$?
  echo
  [ "$chunk_code" = 0 ] || failed reason=transfer-read
  finish_done "bytes=$transfer_bytes" "sha256=$transfer_sha256"
}
