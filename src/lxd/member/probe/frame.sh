# The probe's output format, which takes the place of a result line:
#
#   lockstep-probe 1 NONCE CLOCK_NANOSECONDS
#   part NAME EXIT_CODE LENGTH                  once per part, followed by LENGTH bytes and a newline
#   end NONCE START_TIME END_TIME
#
# The lengths and the nonce reveal truncated output, and nothing that a command prints can be mistaken for framing.
#
# Parts are collected as files in $parts_dir: NAME holds the output, NAME.err the errors, and NAME.rc the exit code.
# Only a part with an exit code is sent, and its errors are sent only if it has no output. The probe uses no
# here-documents, because some shells write them to the disk, which may be full.
. probe/load.sh

# For `stat -f`: the blocks that are available to users, the block size, the free and total inodes, the total blocks, and the
# file system's ID.
FREE_SPACE_FORMAT='%a %S %d %c %b %i'

is_nonce() {
  case $value in *[!A-Za-z0-9_-]*) return 1 ;; esac
  [ "${#value}" -le 64 ]
}

# Sets $parts_dir and $extra_s. The directory is in memory where possible, so that a member with a full disk can be probed.
create_parts_dir() {
  read_uptime
  parts_dir=$(mktemp -d -p "$ROOT/dev/shm" lockstep.XXXXXXXXXX 2>/dev/null) || parts_dir=$(mktemp -d) || exit 70
  measure_load "$uptime_cs"
  trap 'rm -rf "$parts_dir"' EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  # Processes and database rows are read differently for each packaging. An answer without this part is from the snap.
  is_snap || { echo "id $PACKAGING" >"$parts_dir/packaging"; add_part packaging 0; }
}

# Records the start time, both from the member's clock and as a file's modification time.
record_probe_start() {
  probe_start_ns=$(date +%s%N)
  : >"$parts_dir/began"
}

# capture_part NAME SECONDS COMMAND...: runs the command with a time limit and adds its result as a part.
capture_part() {
  part=$1 part_timeout=$2
  shift 2
  timeout -k 1 "$part_timeout" "$@" >"$parts_dir/$part" 2>"$parts_dir/$part.err" </dev/null
  echo $? >"$parts_dir/$part.rc"
}

# capture_unlimited NAME COMMAND...: the same without the process that a time limit costs, for a single system call that
# can block only where the shell's own file tests already would.
capture_unlimited() {
  part=$1
  shift
  "$@" >"$parts_dir/$part" 2>"$parts_dir/$part.err" </dev/null
  add_part "$part" $?
}

# add_part NAME EXIT_CODE: adds a part whose files the caller writes itself.
add_part() {
  echo "$2" >"$parts_dir/$1.rc"
}

# print_part NAME EXIT_CODE TEXT: prints a part directly, without $parts_dir.
print_part() {
  printf 'part %s %s %s\n%s\n' "$1" "$2" "${#3}" "$3"
}

# Prints the collected parts, with one `stat` call for all lengths and one `cat` call for all contents.
print_frame() {
  cd "$parts_dir" || exit 70
  : >nothing
  : >ended
  echo >newline
  set --
  for code_file in *.rc; do
    [ -e "$code_file" ] || break
    content=${code_file%.rc}
    [ -s "$content" ] || content=$content.err
    [ -e "$content" ] || content=nothing
    set -- "$@" "$content"
  done
  stat -c '%s %.Y' began ended "$@" >sizes
  {
    read -r _ start_time
    read -r _ end_time
    # Each round replaces the first content file in "$@" with its header, itself and a newline, at the end.
    for code_file in *.rc; do
      read -r size _ || break
      read -r part_code <"$code_file"
      part=${code_file%.rc}
      printf 'part %s %s %s\n' "$part" "$part_code" "$size" >"$part.head"
      set -- "$@" "$part.head" "$1" newline
      shift
    done
  } <sizes
  printf 'lockstep-probe 1 %s %s\n' "$nonce" "$probe_start_ns" >first
  printf 'end %s %s %s\n' "$nonce" "$start_time" "$end_time" >last
  cat -- first "$@" last
}
