# ---- Common functions

set -u
set -f
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
export PATH LC_ALL
umask 022
RESULT=unchanged
STAGED=

# fail MESSAGE NEXT_STEP
fail() {
  printf 'error: %s\nNext: %s\n' "$1" "$2" >&2
  exit 1
}

# warn CODE LINE...
warn() {
  printf 'warning [%s]: ' "$1" >&2
  shift
  printf '%s\n' "$@" >&2
}

report_change() {
  RESULT=changed
  printf '%s\n' "$1"
}

# must COMMAND...: stops the script if the command fails.
must() {
  command_output=$("$@" 2>&1) || fail "$* failed: $command_output" 'Fix the cause and run the script again.'
}

# stage_file PATH MODE TEXT: writes the text to $STAGED, next to PATH. sudo ignores a file with a dot in its name.
stage_file() {
  STAGED=$(mktemp "${1%/*}/.lockstep.XXXXXX") && printf '%s\n' "$3" >"$STAGED" ||
    fail "cannot write to ${1%/*}" "Check that it is writable and not full: df -h ${1%/*}"
  must chown 0:0 "$STAGED"
  must chmod "$2" "$STAGED"
}

# commit_file PATH: moves $STAGED into place.
commit_file() {
  must sync "$STAGED"
  must mv -fT "$STAGED" "$1"
  STAGED=
  report_change "wrote $1"
}

# write_file PATH MODE TEXT: replaces the file atomically, unless it already has this text and mode and belongs to root.
write_file() {
  if [ -f "$1" ] && [ ! -L "$1" ] && [ "$(stat -c '%u %g %a' "$1")" = "0 0 $2" ] && [ "$(cat "$1")" = "$3" ]; then
    return 0
  fi
  stage_file "$@"
  commit_file "$1"
}

remove_file() {
  [ -e "$1" ] || [ -L "$1" ] || return 0
  must rm -f "$1"
  report_change "removed $1"
}

run_script() {
  [ "$(id -u)" = 0 ] || fail 'this script must run as root' 'Run it with: sudo sh'
  trap '[ -z "$STAGED" ] || rm -f "$STAGED"' EXIT
  trap 'exit 1' HUP INT TERM
  main
  echo "$RESULT"
}
