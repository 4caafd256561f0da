# Asks snapd to change the revision of the LXD snap, and finds what would block such a change.
. lib/snapd.sh
. lib/client-sessions.sh

# How long to retry while something blocks the change, before the step is refused. Other members may already have
# changed version by then.
BLOCKED_RETRY_TIMEOUT_S=120

# Sets $blocker to the reason why snapd would refuse a change, followed by its details, or to nothing. A state that
# cannot be read counts as a blocker.
find_change_blocker() {
  blocker=
  find_session
  case $? in
    0) blocker="session $session" ;;
    1)
      if ! read_snap_state; then
        blocker=snapd
      elif ! is_snapd_idle; then
        blocker="change-in-progress change=$change_id"
      fi
      ;;
    *) blocker=processes ;;
  esac
}

# Sets $started_at, $deadline from $wait_s, and the state that the functions below share.
begin_change_attempts() {
  started_at=$(date +%s) requested_change='' failed_changes=0
  deadline=$((started_at + wait_s)) blocked_deadline=$((started_at + BLOCKED_RETRY_TIMEOUT_S))
}

# Called when snapd is idle without the target revision, so a change that was requested earlier has failed. It is
# retried once, because in a downgrade the startup of the older LXD can make snapd undo the installation.
count_failed_change() {
  [ -z "$requested_change" ] || failed_changes=$((failed_changes + 1))
  [ "$failed_changes" -lt 2 ] || failed reason=change-failed "change=$requested_change" "revision=$installed_revision"
  requested_change=
}

# request_snap_change refresh|install ARGUMENT...: sends one request to snapd. If snapd accepts it, $requested_change is
# set to the ID of the change. snapd can take two minutes to answer, because it contacts the snap store first.
request_snap_change() {
  snap_subcommand=$1
  shift
  snap_output=$(timeout -k 1 130 snap "$snap_subcommand" --no-wait "$@" 2>&1)
  snap_exit_code=$?
  # snapd wraps its messages, so whitespace is normalized before matching.
  set -f
  # shellcheck disable=SC2086 # The output is split on purpose.
  set -- $snap_output
  set +f
  snap_output=" $* "
  case $snap_exit_code in
    0)
      snap_output=${snap_output% }
      requested_change=${snap_output##* }
      case $requested_change in '' | *[!0-9]*) requested_change=none ;; esac
      return
      ;;
    # After exit code 10 (another change is in progress) or a timeout, the caller's next poll determines the state.
    10 | 124 | 125 | 137) return ;;
  esac
  case $snap_subcommand:$snap_output in
    *' running apps '* | *' running hooks '*)
      # snapd has reported the session. The search only adds details, so its failure changes nothing.
      find_session
      blocker="session${session:+ $session}"
      ;;
    refresh:*'network error'* | refresh:*' dial tcp'* | refresh:*' contact '*' store'*) blocker=store ;;
    refresh:*'marked offline'* | refresh:*'too many requests'*) blocker=store ;;
    install:*' find signatures '*) refused reason=no-signature ;;
    *) failed "reason=snap-$snap_subcommand" "code=$snap_exit_code" ;;
  esac
  [ "$(date +%s)" -lt "$blocked_deadline" ] || refused "reason=$blocker"
  sleep 2
}
