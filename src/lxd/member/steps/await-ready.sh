# Waits until LXD reports that it is ready. With timed=yes, it also reports when the API first answered.
. lib/daemon.sh
. lib/readiness.sh

define_await_ready() {
  describe any read
  required wait is_wait_seconds; wait_s=$value
  optional timed is_one_of yes; timed=${value:-no}
}

# The recorded API extension counts were corrected before this step. If the daemon logs "version is behind" on two more
# starts, the correction was probably lost and the wait ends early. This is not proof: the lines may come from earlier
# starts, and an interrupted commit may still take effect.
run_await_ready() {
  [ "$timed" = no ] || first_request_ns=$(date +%s%N) first_response_ns=
  started_at=$(date +%s)
  deadline=$((started_at + wait_s)) rounds=0 state=unknown
  while :; do
    if [ "$timed" = yes ]; then
      record_first_api_response
      is_ready && finish_with_api_timing
    else
      # shellcheck disable=SC2046 # The values have no spaces and no wildcards.
      is_ready && finish_done $(print_readiness_values)
    fi
    has_start_failed && fail_start
    rounds=$((rounds + 1))
    if [ $((rounds % 12)) = 0 ]; then
      [ "$(count_version_behind_errors)" -lt 2 ] || waiting reason=still-behind "state=$state"
    fi
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=not-ready "state=$state"
    sleep 0.25
  done
}

check_await_ready() {
  read_unit_state || cannot_tell reason=systemctl
  [ "$state" = active ] && query_readiness && finish_done
  not_done "state=$state"
}

# Quotes the error with which the daemon has exited, which may have been before this attempt.
fail_start() {
  start_error=$(timeout -k 1 5 journalctl -u "$SERVICE_UNIT" -n 100 -o cat --no-pager -q | grep -a '^Error: ' | tail -n 1)
  # shellcheck disable=SC2046 # The values have no spaces, and `set -f` prevents wildcard expansion.
  set -f && failed reason=start-failed $([ -z "$start_error" ] || print_error_values "${start_error#Error: }")
}

count_version_behind_errors() {
  timeout -k 1 5 journalctl -u "$SERVICE_UNIT" --since "@$started_at" -o cat --no-pager -q |
    grep -acE '^Error: .*version is behind'
}

# Sets $first_response_ns once the API answers. That is earlier than readiness, which also waits for instances to start.
record_first_api_response() {
  [ -z "$first_response_ns" ] && command -v curl >/dev/null && read_unit_state && [ "$state" = active ] || return 0
  timeout -k 1 3 curl -q -s -f -o /dev/null -m 2 --unix-socket "$LXD_SOCKET" http://lxd/1.0 &&
    first_response_ns=$(date +%s%N)
}

# A starting LXD holds a request until it can answer, so the time is exact unless the very first request was answered
# immediately (waited=no).
finish_with_api_timing() {
  first_response_ns=${first_response_ns:-$(date +%s%N)} readiness_values=$(print_readiness_values)
  now_ns=$(date +%s%N) waited=yes
  [ $((first_response_ns - first_request_ns)) -gt 1000000000 ] || waited=no
  # shellcheck disable=SC2086 # The values have no spaces and no wildcards.
  finish_done "answered-ms-ago=$(((now_ns - first_response_ns) / 1000000))" "waited=$waited" $readiness_values
}
