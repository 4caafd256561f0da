# A command ends with one result line, `lockstep-result COMMAND status=STATUS [key=value...]`, and the matching exit
# code. Lockstep treats the outcome as unknown if the two disagree or the line is missing.

# finish EXIT_CODE STATUS [key=value...]
finish() {
  exit_code=$1 result_status=$2
  shift 2
  printf 'lockstep-result %s status=%s%s\n' "$COMMAND" "$result_status" "${*:+ $*}"
  exit "$exit_code"
}

finish_done() { finish 0 'done' "$@"; }
# The target state already held, and nothing was changed.
already() { finish 3 already "$@"; }
# A precondition failed, and nothing was changed.
refused() { finish 4 refused "$@"; }
failed() { finish 5 failed "$@"; }
# A file, such as a patch file, does not belong to this run.
foreign() { finish 6 foreign "$@"; }
# The awaited condition was not met in time.
waiting() { finish 7 waiting "$@"; }
# A change was sent, but its effect could not be confirmed.
outcome_unknown() { finish 1 unknown "$@"; }

# Besides finish_done, a postcondition check ends with one of these.
not_done() { finish 0 not-done "$@"; }
cannot_tell() { finish 0 unknown "$@"; }

# reject MESSAGE [key=value...]: refuses the request itself, before the command has started.
reject() {
  printf 'lockstep-member: %s\n' "$1" >&2
  shift
  refused "$@"
}

# print_error_values TEXT: prints the text as the result values error and error-2, with `~` for each space. A value has
# at most 200 characters, and LXD puts the cause at the end, so `[...]` replaces a longer text's middle. JSON escapes
# are decoded.
print_error_values() {
  error_text=$(printf '%s' "$1" | awk '{
    gsub(/\\\\/, ""); gsub(/\\u003c/, "<"); gsub(/\\u003e/, ">"); gsub(/\\u0026/, "\\&"); gsub(/\\([nrt]|u....)/, " ")
    printf "%s%s", (NR > 1 ? " " : ""), $0 }' | tr -d '\134~' | tr -c '!-}' '~')
  printf 'error=%.200s' "$error_text"
  if [ "${#error_text}" -gt 400 ]; then
    printf ' error-2=~[...]~%s' "$(printf '%s' "$error_text" | tail -c 193)"
  elif [ "${#error_text}" -gt 200 ]; then
    printf ' error-2=%s' "$(printf '%s' "$error_text" | tail -c +201)"
  fi
}
