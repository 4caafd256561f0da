# Holds refreshes of the LXD snap. An existing hold is left unchanged.
. lib/refresh-hold.sh

define_hold_refreshes() {
  describe snap change
}

# $OWN_HOLD_FILE is written first, and is kept if it is unknown whether the hold was set. Without that file, Lockstep
# would later mistake its own hold for an operator's and never release it.
run_hold_refreshes() {
  query_refresh_hold
  case $? in
    0) if [ -e "$OWN_HOLD_FILE" ]; then already own=yes; else already own=no; fi ;;
    2) failed reason=snap-list ;;
  esac
  mkdir -p "$LOCKSTEP_DIR" && : >"$OWN_HOLD_FILE" || failed reason=mark
  failure_reason=not-held
  timeout -k 1 60 snap refresh --hold lxd || failure_reason=snap-refresh-hold
  query_refresh_hold
  case $? in
    1)
      rm -f "$OWN_HOLD_FILE"
      failed "reason=$failure_reason"
      ;;
    2) failed reason=snap-list ;;
  esac
  finish_done own=yes
}

check_hold_refreshes() {
  query_refresh_hold
  case $? in
    0) finish_done ;;
    1) not_done ;;
    *) cannot_tell ;;
  esac
}
