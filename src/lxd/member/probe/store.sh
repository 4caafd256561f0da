# Read-only queries of the snap store, which answer in the probe's output format.
. probe/frame.sh

# On its own, `snap` would wait for two minutes.
STORE_QUERY_TIMEOUT_S=30

# print_store_frame PART COMMAND...
print_store_frame() {
  create_parts_dir
  record_probe_start
  store_part=$1
  shift
  # Unlike a foreground command, `wait` lets the shell handle a signal at once.
  capture_part "$store_part" "$STORE_QUERY_TIMEOUT_S" "$@" &
  wait
  print_frame
}
