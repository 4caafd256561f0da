# Describes this member's raft log, from which Lockstep derives the term and index of its last entry. It reads only the
# files, so it works whether or not LXD runs. Entry payloads are database pages, and never leave the member.
#
# The part `raft-log` has these lines:
#
#   snapshot NAME                      a snapshot that has both its data and its metadata file
#   segment NAME CKSUM SIZE            a segment and the output of `cksum` for it, followed by:
#   format LOW HIGH                    its first eight bytes, as two 32-bit numbers
#   batch HEADER_CRC DATA_CRC WORD...  each batch, with four 32-bit numbers per entry header
. probe/frame.sh

MAX_RAFT_SEGMENTS=2000

define_read_raft_log() {
  describe none read
  required nonce is_nonce; nonce=$value
}

run_read_raft_log() {
  create_parts_dir
  record_probe_start
  (describe_raft_log) >"$parts_dir/raft-log" 2>"$parts_dir/raft-log.err"
  raft_log_code=$?
  # The frame carries the errors only if there is no output.
  [ "$raft_log_code" = 0 ] || : >"$parts_dir/raft-log"
  add_part raft-log "$raft_log_code"
  print_frame
}

describe_raft_log() {
  for tool in awk cksum; do
    command -v "$tool" >/dev/null || { echo "$tool is not installed" >&2; return 127; }
  done
  cd "$DATABASE_DIR/global" || return 1
  segment_count=0
  for raft_file in snapshot-* open-* ????????????????-????????????????; do
    [ -f "$raft_file" ] || continue
    case ${raft_file#snapshot-} in
      "$raft_file") case ${raft_file#open-} in '' | *[!0-9-]*) continue ;; esac ;;
      *[!0-9-]*) continue ;;
      *)
        if [ -s "$raft_file" ] && [ -s "$raft_file.meta" ]; then echo "snapshot $raft_file"; fi
        continue
        ;;
    esac
    segment_count=$((segment_count + 1))
    [ "$segment_count" -le "$MAX_RAFT_SEGMENTS" ] || { echo "more than $MAX_RAFT_SEGMENTS segments" >&2; return 1; }
    segment_checksum=$(timeout -k 1 30 cksum <"$raft_file") || return
    echo "segment $raft_file $segment_checksum"
    timeout -k 1 30 od -An -v -tu4 -w8 --endian=little <"$raft_file" 2>/dev/null | print_raft_batches || return
  done
}

# Reads a segment as lines of eight bytes. It stops at the first header that dqlite cannot have written, so that payload
# is not printed as a header. Lockstep verifies the checksums, and so notices whatever is missing here.
print_raft_batches() {
  awk '
    NR == 1 { print "format", $1, (NF == 2 ? $2 : 0); next }
    NF != 2 { exit }
    skip > 0 { skip--; next }
    batch == "" { batch = "batch " $1 " " $2; entries = -1; next }
    entries < 0 { if ($1 == 0 || $1 > 262144 || $2 != 0) exit; entries = $1 + 0; words = 0; term = ""; next }
    term == "" { if ($1 == 0 || $2 != 0) exit; term = $1 " " $2; next }
    {
      if ($1 % 256 < 1 || $1 % 256 > 3 || $2 % 8 != 0) exit
      batch = batch " " term " " $1 " " $2; term = ""; words += $2 / 8
      if (--entries == 0) { print batch; batch = ""; skip = words }
    }
  '
}
