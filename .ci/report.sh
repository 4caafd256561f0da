# Runs the parts of .ci/full, keeps their results, and reports them. The caller defines PARTS, RESULTS and run_part.
# A result belongs to a part and its two hashes, not to a commit or a machine. Each finished attempt leaves a file
# RESULTS/PART-SOURCE-TESTS/TIME.result with "PASSED FAILED SECONDS", and TIME.tests with a line per test.
# shellcheck shell=bash
declare -A SOURCE_HASH TESTS_HASH STATE

# Reads the output of test/tools/release/hashes.js.
read_hashes() {
  local part source tests state
  while read -r part source tests state; do
    SOURCE_HASH[$part]=$source TESTS_HASH[$part]=$tests STATE[$part]=$state
  done
}

results_of() { echo "$RESULTS/$1-${SOURCE_HASH[$1]}-${TESTS_HASH[$1]}"; }
list_attempts() { cat "$(results_of "$1")"/*.result 2> /dev/null; }
has_passed() { [[ $(list_attempts "$1" | tail -n 1) =~ ^[1-9][0-9]*\ 0\  ]]; }
# A failed attempt counts even if nothing required it.
is_due() { [ "${STATE[$1]}" = due ] || [ -n "$(list_attempts "$1")" ]; }

# Without arguments, runs the parts that are due and have not passed.
run_parts() {
  local part passed failed started attempt is_prepared=
  REPORT=print_report
  begin
  for part in "${@:-${PARTS[@]}}"; do
    [ $# -gt 0 ] || is_due "$part" || continue
    if [ $# = 0 ] && has_passed "$part"; then
      echo "The part $part has already passed with this source and these tests."
      PASSED=$((PASSED + $(list_attempts "$part" | tail -n 1 | cut -d' ' -f1)))
      continue
    fi
    [ -n "$is_prepared" ] || prepare
    printf '\n== Part %s: source %s, tests %s\n' "$part" "${SOURCE_HASH[$part]}" "${TESTS_HASH[$part]}"
    mkdir -p "$(results_of "$part")"
    attempt=$(results_of "$part")/$(date -u +%Y%m%dT%H%M%S.%N)
    is_prepared=yes passed=$PASSED failed=$FAILED started=$SECONDS RECORD=$attempt.tests
    run_part "$part"
    echo "$((PASSED - passed)) $((FAILED - failed)) $((SECONDS - started))" > "$attempt.result"
  done
}

# Fails if a part that is due has not passed.
print_report() {
  local part open='' row='%-14s %-13s %-13s %s\n'
  printf "\n== Report on commit %s\n$row" "$COMMIT" Part Source Tests Result
  for part in "${PARTS[@]}"; do
    if is_due "$part" && ! has_passed "$part"; then open="$open $part"; fi
    # shellcheck disable=SC2059
    printf "$row" "$part" "${SOURCE_HASH[$part]}" "${TESTS_HASH[$part]}" "$(describe_result "$part")"
  done
  for part in "${PARTS[@]}"; do cat "$(results_of "$part")"/*.tests 2> /dev/null; done | sort -t $'\t' -k 2,2gr |
    awk -F '\t' 'NR == 1 { print "Slowest tests:" } !seen[$3]++ && shown++ < 10 { printf "%5.0f s  %.170s\n", $2, $3 }'
  echo "Results, with every test's name and time: $RESULTS"
  if [ -n "$open" ]; then
    echo "Not passed yet:$open. Run .ci/full${RELEASE:+ --since $RELEASE} to continue."
    return 1
  fi
  echo 'All parts that are due have passed.'
}

describe_result() {
  local passed failed seconds attempts
  attempts=$(list_attempts "$1" | wc -l)
  if [ "$attempts" = 0 ]; then
    if is_due "$1"; then echo 'no result yet'; else echo 'not due'; fi
    return
  fi
  read -r passed failed seconds < <(list_attempts "$1" | tail -n 1)
  printf '%s passed, %s failed in %s s' "$passed" "$failed" "$seconds"
  [ "$attempts" = 1 ] || printf ', at attempt %s' "$attempts"
}
