# Releases the refresh hold if Lockstep placed it. Any other hold is kept.
. lib/refresh-hold.sh

define_release_hold() {
  describe snap change
}

run_release_hold() {
  query_refresh_hold
  hold_status=$?
  [ -e "$OWN_HOLD_FILE" ] || already own=no
  case $hold_status in
    0) timeout -k 1 60 snap refresh --unhold lxd || failed reason=snap-refresh-unhold ;;
    2) failed reason=snap-list ;;
  esac
  rm -f "$OWN_HOLD_FILE" || failed reason=mark
  finish_done
}

check_release_hold() {
  if [ -e "$OWN_HOLD_FILE" ]; then not_done; fi
  finish_done
}
