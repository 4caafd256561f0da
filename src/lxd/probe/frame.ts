/**
 * The member's side of the probe's output framing: collects each command's output (a "part") in a temporary file, then
 * concatenates all parts into the output that `parse/frame.ts` splits. `run NAME SECONDS COMMAND` adds a part. Parts
 * are length-prefixed, so their contents cannot be mistaken for framing.
 */
const NONCE_PATTERN = /^[A-Za-z0-9_-]{1,64}$/;

/** Builds the script line that sets the nonce. Throws on an invalid nonce, which is a bug in the caller. */
export function buildNonceLine(nonce: string): string {
  if (!NONCE_PATTERN.test(nonce)) throw new Error('invalid nonce');
  return `N='${nonce}'\n`;
}

/**
 * Creates a temporary directory for the output of the probe's commands, removes it on exit, and defines `run`. The
 * directory is in memory where possible, so that a member with a full disk can still be probed.
 */
export const FRAME_SETUP = `T=$(mktemp -d -p "$R/dev/shm" lockstep.XXXXXXXXXX 2>/dev/null) || T=$(mktemp -d) || exit 70
trap 'rm -rf "$T"' EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM
run() {
  part=$1 limit=$2
  shift 2
  timeout -k 1 "$limit" "$@" >"$T/$part" 2>"$T/$part.err" </dev/null
  echo $? >"$T/$part.rc"
}
`;

/** Records the probe's start time, both from the member's clock and as a file's modification time. */
export const RECORD_START = `began=$(date +%s%N)
: >"$T/began"
`;

/**
 * Prints the probe's output: each command's result, prefixed with its length. It uses one `stat` call for all lengths
 * and one `cat` call for all contents.
 */
export const PRINT_FRAME = `cd "$T" || exit 70
: >nothing
: >ended
echo >newline
set --
for rc in *.rc; do
  part=\${rc%.rc} content=\${rc%.rc}
  [ -s "$part" ] || content=$part.err
  [ -e "$content" ] || content=nothing
  set -- "$@" "$content"
done
stat -c '%s %.Y' began ended "$@" >sizes
{
  read -r _ from; read -r _ to
  for rc in *.rc; do
    read -r size _
    read -r code <"$rc"
    part=\${rc%.rc}
    printf 'part %s %s %s\\n' "$part" "$code" "$size" >"$part.head"
    set -- "$@" "$part.head" "$1" newline
    shift
  done
} <sizes
printf 'lockstep-probe 1 %s %s\\n' "$N" "$began" >first
printf 'end %s %s %s\\n' "$N" "$from" "$to" >last
cat -- first "$@" last
`;
