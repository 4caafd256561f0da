# Runs the work of a removal step in a background process, which keeps working if the SSH connection is lost. Its files
# are in the run's directory: STEP.lock, which is locked while it works, and STEP.result. The work is safe to repeat.
. lib/maintenance.sh

# Sets $run_dir, and creates it.
create_run_dir() {
  run_dir="$LOCKSTEP_DIR/$run_id"
  [ ! -L "$run_dir" ] || foreign reason=link
  mkdir -p "$run_dir" || failed reason=folder
}

# start_removal_job FUNCTION: starts an attempt unless one is in progress. The function ends with end_removal_job.
start_removal_job() {
  create_run_dir
  job_path="$run_dir/$COMMAND" parts_dir=$run_dir
  true >>"$job_path.lock" || failed reason=write
  exec 9<"$job_path.lock"
  if flock -w 2 9; then
    rm -f "$job_path.result" || failed reason=write
    (
      trap '' HUP
      "$1"
    ) </dev/null >/dev/null 2>&1 &
  fi
  exec 9<&-
  report_removal_job
  failed reason=interrupted
}

# An attempt that ended without a result, for example in a reboot, counts as not done, so that it is repeated.
check_removal_job() {
  job_path="$LOCKSTEP_DIR/$run_id/$COMMAND"
  [ ! -f "$job_path.lock" ] || report_removal_job
  not_done
}

# Returns only if the attempt has ended without a result.
report_removal_job() {
  { flock -s -w "$POLL_WAIT_SECONDS" 9 || still_pending "reason=$job_reason"; } 9<"$job_path.lock"
  # shellcheck disable=SC2046 # The line is split on purpose, and `set -f` prevents wildcard expansion.
  set -f && set -- $(first_line "$job_path.result")
  case ${1:-} in
    done) shift && finish_done "$@" ;;
    failed) shift && failed "$@" ;;
  esac
}

# end_removal_job done|failed [key=value...]
end_removal_job() {
  printf '%s\n' "$*" >"$job_path.result.new" && mv -f "$job_path.result.new" "$job_path.result"
  exit
}
