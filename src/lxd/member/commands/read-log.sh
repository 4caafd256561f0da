# Reads the journal of LXD's service, newest line first and without debug output. It does not connect to LXD.
#
#   lines=N         the number of lines to send
#   since=SECONDS   only lines that are at most this old
. lib/journal.sh
. lib/listing.sh

JOURNAL_TIMEOUT_S=10
MAX_LOG_LINE_BYTES=2000

define_read_log() {
  describe none read
  required nonce is_nonce; nonce=$value
  required lines is_integer 1 10000; log_lines=$value
  optional since is_integer 1 31622400; log_seconds=$value
}

run_read_log() {
  serve_listing collect_log_lines
}

# The journal is read backwards until enough lines have passed the filter, so debug lines do not count against the
# limit, and a timeout still leaves the newest lines. The part `journalctl` has the exit code and the errors.
collect_log_lines() {
  set -- -u "$SERVICE_UNIT" -r -o short-iso-precise --no-pager -q
  [ -z "$log_seconds" ] || set -- "$@" --since "@$(($(date +%s) - log_seconds))"
  {
    timeout -k 1 "$JOURNAL_TIMEOUT_S" journalctl "$@" 2>"$parts_dir/journalctl.err" </dev/null
    add_part journalctl $?
  } | drop_debug_lines | cut -c "1-$MAX_LOG_LINE_BYTES" | head -n "$log_lines" | add_records
}
