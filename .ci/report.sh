# Runs the parts of .ci/full, keeps their results per commit, and reports them. The caller defines PARTS, RESULTS, SHARE and run_part.
# RESULTS/PART.attempts has one line per finished attempt: "PASSED FAILED SECONDS". RESULTS/PART.tests lists the last attempt's tests.
# shellcheck shell=bash

has_passed() { [[ $(tail -n 1 "$RESULTS/$1.attempts" 2> /dev/null) =~ ^[1-9][0-9]*\ 0\  ]]; }

run_parts() {
  local part passed failed started is_prepared=
  REPORT=print_report
  begin
  mkdir -p "$RESULTS"
  for part; do
    if has_passed "$part"; then
      echo "The part $part has already passed on this commit."
      PASSED=$((PASSED + $(tail -n 1 "$RESULTS/$part.attempts" | cut -d' ' -f1)))
      continue
    fi
    [ -n "$is_prepared" ] || prepare
    is_prepared=yes passed=$PASSED failed=$FAILED started=$SECONDS RECORD=$RESULTS/$part.tests
    : > "$RECORD"
    run_part "$part"
    echo "$((PASSED - passed)) $((FAILED - failed)) $((SECONDS - started))" >> "$RESULTS/$part.attempts"
  done
}

print_report() {
  local part passed failed seconds attempts open=
  printf '\n== Report on commit %s, pool %s\n' "$COMMIT" "$SHARE"
  for part in "${PARTS[@]}"; do
    has_passed "$part" || open="$open $part"
    if [ ! -s "$RESULTS/$part.attempts" ]; then
      printf '%-10s not finished\n' "$part"
      continue
    fi
    read -r passed failed seconds < <(tail -n 1 "$RESULTS/$part.attempts")
    attempts=$(wc -l < "$RESULTS/$part.attempts")
    printf '%-10s %5s s  %s passed, %s failed' "$part" "$seconds" "$passed" "$failed"
    [ "$attempts" = 1 ] || printf ', at attempt %s' "$attempts"
    echo
  done
  echo 'Slowest tests:'
  list_tests | grep -v '^pool' | sort -t $'\t' -k 2,2gr | awk -F '\t' 'NR <= 10 { printf "%5.0f s  %.170s\n", $2, $3 }'
  list_tests | awk -F '\t' '$1 == "pool" { split($3, name, " > "); sub(/.*\//, "", name[1]); sub(/\.test\.ts$/, "", name[1]); print name[1] }' |
    sort | uniq -c | awk '{ all += $1; files = files (NR > 1 ? ", " : ": ") $2 " " $1 } END { print "Left in the pool: " all + 0 " tests" files }' |
    fold -s -w 120
  echo "Every test's name and time: $RESULTS"
  if [ -z "$open" ]; then echo 'All parts have passed.'; else echo "Not passed yet:$open. Run .ci/full again to continue."; fi
}

list_tests() { cat "$RESULTS"/*.tests 2> /dev/null; }
