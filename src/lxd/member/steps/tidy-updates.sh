# Removes the staged updates, after it has counted what is still pending according to current package lists. If those
# cannot be fetched, the result has no count.
. lib/host-updates.sh

define_tidy_updates() {
  describe packages change
}

# shellcheck disable=SC2086 # The options and names are split on purpose.
print_pending_values() {
  (exec_apt update --error-on=any -o Acquire::Retries=0 -o Acquire::http::Timeout=15 -o Acquire::https::Timeout=15) &&
    print_pending_updates $APT_OPTIONS >"$APT_DIR/pending" || return 0
  kept=$(print_kept_packages)
  pending=$(awk '$2 != "-" { print $1 }' "$APT_DIR/pending" && echo "$kept")
  pending=$(echo "$pending" | grep . | sort -u)
  [ -n "$pending" ] || { echo pending-count=0; return 0; }
  policies=$(apt-cache $APT_OPTIONS policy $pending) || return 0
  echo "$(print_list_values pending "$pending") security=$(echo "$policies" | parse_security_updates | wc -l)"
}

run_tidy_updates() {
  use_updates_dir "$UPDATES_DIR"
  lock_updates_dir || already
  pending_values=$(print_pending_values 2>/dev/null)
  remove_staged_updates
  # shellcheck disable=SC2086 # The values have no spaces, and `set -f` prevents wildcard expansion.
  set -f && finish_done $pending_values
}

check_tidy_updates() {
  [ -e "$UPDATES_DIR" ] || finish_done
  not_done
}
