# A site's own checks: the executables before-stop and after-start, which run as root.
. lib/protected-file.sh

SITE_CHECKS_DIR="$ROOT/etc/lockstep/checks"

# print_site_check_state NAME: prints `ready`, `unprotected` or `not-executable`, or nothing if there is no such check.
print_site_check_state() {
  [ -e "$SITE_CHECKS_DIR/$1" ] || [ -L "$SITE_CHECKS_DIR/$1" ] || return 0
  if ! is_protected_file "$SITE_CHECKS_DIR/$1" "$SITE_CHECKS_DIR" "${SITE_CHECKS_DIR%/*}"; then
    echo unprotected
  elif [ -x "$SITE_CHECKS_DIR/$1" ]; then
    echo ready
  else
    echo not-executable
  fi
}

print_site_checks() {
  [ -d "$SITE_CHECKS_DIR" ] || return 0
  for check_name in before-stop after-start; do echo "$check_name $(print_site_check_state "$check_name")"; done
}
