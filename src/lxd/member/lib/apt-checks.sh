# Finds what would make an installation of the staged packages fail halfway, or be undone. Staging checks this before the
# approval, and check-staged again before any member changes. The checks need the variables of are_packages_installed.
. lib/apt.sh
. lib/daemon.sh

UNFINISHED_STATUS=' (half-installed|unpacked|half-configured)$'

is_product_unfinished() { echo "$package_rows" | grep -qE "$UNFINISHED_STATUS"; }

# apt configures every unfinished package, and fails with it. A member that is already in the middle of the upgrade is
# exempt, because only the installation gives it a working daemon again.
require_clean_dpkg() {
  if [ "$installed_revision" = "$target_revision" ] || is_product_unfinished; then return 0; fi
  require_finished_packages
}

require_finished_packages() {
  # shellcheck disable=SC2016 # dpkg-query expands its own format.
  all_packages=$(dpkg-query -W -f '${Package} ${db:Status-Status}\n') || failed reason=dpkg-unreadable
  unfinished_packages=$(echo "$all_packages" | grep -E -m 3 "$UNFINISHED_STATUS" | cut -d ' ' -f 1 | tr '\n' ,)
  [ -z "$unfinished_packages" ] || refused reason=dpkg-unfinished "packages=${unfinished_packages%,}"
}

# print_priorities PACKAGE: prints a line VERSION PRIORITY for each version, newest first.
print_priorities() {
  # shellcheck disable=SC2086 # The options are split on purpose.
  apt-cache $APT_OPTIONS policy "$1" | awk '/^ (\*\*\*|   ) [^ ]+ -?[0-9]+$/ { print $(NF - 1), $NF }'
}

# A requested version overrides all pins, but only once. The next `apt upgrade` returns to an older version whose
# priority is at least 1000, and a negative priority forbids a version.
require_no_pin() {
  for package_request in $package_requests; do
    pin=$(print_priorities "${package_request%%=*}" | awk -v target="$target_revision" '
      $1 == target "" { is_older = 1; own = $2; if (own < 0) { print; exit }; next }
      is_older && $2 >= 1000 && $2 > own { print; exit }')
    [ -z "$pin" ] || refused reason=pinned "packages=${package_request%%=*}" "version=${pin% *}" "priority=${pin#* }"
  done
}

# An apt that waits for the daemon never finishes by itself, so the installer releases it.
require_dpkg_lock() {
  if is_product_unfinished && [ "$(print_unit_property "$SERVICE_UNIT" SubState)" = start-post ]; then return 0; fi
  await_dpkg_lock "$wait_s" || fail_with_apt_error dpkg-locked
}

# await_dpkg_lock SECONDS: if it fails, apt's log names the holder. apt's error after a timeout does not, so a last
# attempt does not wait.
await_dpkg_lock() {
  for lock_wait_s in "$1" 0; do
    # shellcheck disable=SC2086 # The options are split on purpose.
    apt-get $APT_OPTIONS -o "DPkg::Lock::Timeout=$lock_wait_s" check >"$APT_LOG" 2>&1
    grep -qE '^E: (Could not get|Unable to acquire).* lock' "$APT_LOG" || return 0
  done
  return 1
}

# A member that already has the version may still be running the apt that installed it, which waits for the others.
check_staged_packages() {
  [ -s "$STAGED_DAEMON" ] || refused reason=not-staged
  [ "$(print_staged_sha256)" = "$approved_sha256" ] || refused reason=other-file
  are_packages_installed
  [ "$installed_revision" != "$target_revision" ] || already "revision=$installed_revision"
  require_dpkg_lock
  require_clean_dpkg
  require_no_pin
  # shellcheck disable=SC2046,SC2086 # The options and requests are split on purpose.
  (exec_apt $APT_INSTALL --download-only --no-download $package_requests $(cat "$APT_DEPENDENCIES")) ||
    fail_with_apt_error apt
  finish_done "revision=$installed_revision"
}
