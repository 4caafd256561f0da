# Shared by .ci/run and .ci/full: the unprivileged clone, stages with timeouts, and the final report.
# shellcheck shell=bash
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
COMMIT=$(git -C "$ROOT" -c safe.directory='*' rev-parse HEAD)
CI_USER=lockstep-ci
APT_INSTALL='DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends'
# Node.js 20 may have to compile the database driver, which takes minutes with full optimization.
NPM_CI='CFLAGS=-Og CXXFLAGS=-Og JOBS=max npm ci'
RUN_TESTS='npx vitest run --config test/vitest.config.ts'
# Log lines shown for a failed stage. With the heading and the totals they fit in the last 60 lines of output.
# A failure report (test/support/runner/failure-report.ts) is shorter than this.
FAILURE_LINES=55

PASSED=0 FAILED=0 SUMMARY='' FIRST_FAILED='' RUNNING=''
# The number of failed stages for which failed test files do not account, such as those that timed out.
UNEXPLAINED=0
# A command that prints more before the totals.
EPILOGUE=true

# From here on, every exit prints the results.
begin() {
  WORK=$(mktemp -d)
  chmod 755 "$WORK"
  USER_HOME=$WORK/home CLONE=$WORK/home/lockstep
  # The result, the seconds and the path of each test file that has run, separated by tabs.
  RECORD=$WORK/files
  : > "$RECORD"
  trap finish EXIT
  trap 'FAILED=$((FAILED + 1)); echo "Interrupted."; exit 1' INT TERM
}

# Installs the packages, then clones the committed HEAD for an unprivileged user.
prepare() {
  if [ "$(id -u)" != 0 ]; then
    echo "Real LXD daemons require root. Run this as root on a dedicated Debian 12 machine." >&2
    FAILED=1
    exit 1
  fi
  [ -z "$(git -C "$ROOT" -c safe.directory='*' status --porcelain 2>/dev/null)" ] || echo "Note: uncommitted changes are not tested."
  stage "Debian packages" 600 on_host "apt-get update -qq && $APT_INSTALL \
    g++ make python3 git sudo lxd lxd-client openssh-server openssh-client iproute2 nftables procps sqlite3 curl \
    faketime zsh fish tcsh prometheus systemd debhelper shellcheck groff-base strace openssl rsync" || exit
  create_clone || { echo "The clone for $CI_USER could not be created."; FAILED=1; exit 1; }
}

create_clone() {
  # sshd only requires that the account's home directory exists. Each run sets its own $HOME.
  if id "$CI_USER" >/dev/null 2>&1; then
    usermod --home / "$CI_USER" >/dev/null || return
  else
    useradd --system --shell /bin/bash --no-create-home --home-dir / "$CI_USER" || return
  fi
  mkdir -p "$USER_HOME" && git -c safe.directory='*' clone -q "$ROOT" "$CLONE" && git -C "$CLONE" reset -q --hard "$COMMIT" &&
    chown -R "$CI_USER": "$USER_HOME"
}

# stage NAME SECONDS RUNNER COMMAND: counts as one test. RUNNER is on_host, as_user or as_root.
stage() { run_stage single "$@"; }

# test_stage NAME SECONDS RUNNER COMMAND: adds up the output lines "WORD: N passed, N failed". The stage fails if there is no such
# line. A skipped test also fails it, because the CI machine has every test dependency.
test_stage() { run_stage counted "$@"; }

run_stage() {
  local kind=$1 name=$2 runner=$4 command=$5 started=$SECONDS status=0 passed=1 failed=0 skipped=0 log=$WORK/stage.log copier cpu
  local failed_files=0
  cpu=$(read_cpu_seconds)
  LIMIT=$3
  printf '\n== %s\n' "$name"
  exec 3> >(tee "$log")
  copier=$!
  "$runner" "$command" >&3 2>&1 3>&- || status=$?
  exec 3>&-
  wait "$copier"
  if [ -e "$USER_HOME/tests" ]; then
    failed_files=$(grep -c ^failed "$USER_HOME/tests")
    cat "$USER_HOME/tests" >> "$RECORD" && rm "$USER_HOME/tests"
  fi
  if [ "$kind" = counted ]; then
    read -r passed failed skipped < <(sed -nE 's/^[a-z]+: ([0-9]+) passed, ([0-9]+) failed(, ([0-9]+) skipped)?$/\1 \2 \4/p' "$log" |
      awk '{ passed += $1; failed += $2; skipped += $3 } END { print passed + 0, failed + 0, skipped + 0 }')
  elif [ "$status" != 0 ]; then
    passed=0
  fi
  local problem=''
  if [ "$status" != 0 ] && [ $((SECONDS - started)) -ge "$LIMIT" ]; then problem="timed out after $LIMIT s"
  elif [ "$failed" != 0 ]; then problem="$failed failed"
  elif [ "$status" != 0 ]; then problem="exit code $status"
  elif [ "$skipped" != 0 ]; then problem="$skipped skipped"
  elif [ "$passed" = 0 ]; then problem="no test ran"
  fi
  PASSED=$((PASSED + passed))
  SUMMARY+=$(printf '\n%5s s %6s CPU s  %s: %s' $((SECONDS - started)) $(($(read_cpu_seconds) - cpu)) "$name" "${problem:-ok}")
  [ -n "$problem" ] || return 0
  FAILED=$((FAILED + (failed > 0 ? failed : 1)))
  [[ $problem == *failed && $failed_files != 0 && $skipped == 0 ]] || UNEXPLAINED=$((UNEXPLAINED + 1))
  if [ -z "$FIRST_FAILED" ]; then
    FIRST_FAILED="$name ($problem)"
    cp "$log" "$WORK/failed.log"
  fi
  return 1
}

# The busy time of the whole machine, because a lab's daemons are not children of this script.
read_cpu_seconds() { awk '/^cpu / { print int(($2 + $3 + $4 + $7 + $8) / 100) }' /proc/stat; }

# Runs a command for at most $LIMIT seconds. Records its PID so that an interrupted run kills only what it started.
supervise() {
  local status=0
  timeout -k 20 "$LIMIT" "$@" </dev/null &
  RUNNING=$!
  wait "$RUNNING" || status=$?
  RUNNING=
  return "$status"
}

# Runs a command in a new PID namespace, so that any processes it leaves behind, including daemons, exit with it.
contained() { supervise unshare --fork --pid --kill-child --mount-proc "$@"; }

on_host() { supervise bash -c "$1"; }

# Runs a command in the clone as the unprivileged user. Uses local Node.js headers, if present, to avoid a download.
as_user() {
  local node_dir
  node_dir=$(dirname "$(dirname "$(realpath "$(command -v node)")")")
  [ -e "$node_dir/include/node/node.h" ] || node_dir=
  contained runuser -u "$CI_USER" -- env -C "$CLONE" HOME="$USER_HOME" LOGNAME="$CI_USER" USER="$CI_USER" \
    ${node_dir:+npm_config_nodedir=$node_dir} npm_config_yes=true NO_COLOR=1 LOCKSTEP_TEST_RECORD="$USER_HOME/tests" bash -c "$1"
}

# Runs a command in the clone as root. Root owns the clone meanwhile, because git and npm treat another user's checkout differently.
as_root() {
  local status=0
  chown -R root: "$CLONE"
  contained env -C "$CLONE" NO_COLOR=1 LOCKSTEP_TEST_RECORD="$USER_HOME/tests" bash -c "$1" || status=$?
  chown -R "$CI_USER": "$CLONE"
  return "$status"
}

# Files run in parallel, so their times add up to more than that of their stage.
print_file_times() {
  sort -t $'\t' -k 2,2gr "$RECORD" | awk -F '\t' '
    NR == 1 { print "\n== Test files" }
    $1 == "passed" && $2 < 5 { quick += 1; seconds += $2; next }
    { printf "%5.0f s  %s%s\n", $2, $3, ($1 == "passed" ? "" : ": failed") }
    END { if (quick > 0) printf "%5.0f s  %d files of less than 5 s each\n", seconds, quick }'
}

# The last line is always "N passed, N failed".
finish() {
  if [ -n "$RUNNING" ]; then
    kill "$RUNNING" 2>/dev/null
    wait "$RUNNING"
  fi
  print_file_times
  printf '\n== Stages%s\n%5s s  total\n' "$SUMMARY" "$SECONDS"
  if [ -n "$FIRST_FAILED" ]; then
    printf '\n== First failed stage: %s\n' "$FIRST_FAILED"
    tail -n "$FAILURE_LINES" "$WORK/failed.log" | awk '{ print }'
  fi
  "$EPILOGUE"
  rm -rf "$WORK"
  printf '%s passed, %s failed\n' "$PASSED" "$FAILED"
  if [ "$FAILED" = 0 ] && [ "$PASSED" != 0 ]; then exit 0; fi
  exit 1
}
