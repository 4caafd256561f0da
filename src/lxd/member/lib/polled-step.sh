# For the steps whose work outlasts one call. A call waits for at most $POLL_WAIT_SECONDS, and Lockstep then repeats the
# postcondition check, which may also end with `failed`.

POLL_WAIT_SECONDS=10

# still_pending [key=value...]: ends a step or its check while the awaited condition does not hold yet.
still_pending() {
  if [ "$MODE" = check ]; then cannot_tell "$@"; else waiting "$@"; fi
}

# print_label_value KEY LABELS: prints a result value for labels that are each preceded by a comma.
print_label_value() {
  labels=${2#,}
  if [ "${#labels}" -le 200 ]; then printf '%s=%s' "$1" "$labels"; else printf '%s=%.197s...' "$1" "$labels"; fi
}
