# Holds refreshes of the LXD snap indefinitely (held=yes) or releases the hold (held=no), whoever placed it. The hold is
# the operator's afterwards, so that no later run releases it as its own.
. lib/refresh-hold.sh

define_set_hold() {
  describe snap change
  required held is_one_of yes no; requested_hold=$value
  optional replace is_one_of yes; replaces_hold=${value:-no}
}

run_set_hold() {
  rm -f "$OWN_HOLD_FILE" || failed reason=mark
  if [ "$requested_hold" = yes ]; then
    timeout -k 1 60 snap refresh --hold lxd || failed reason=snap-refresh-hold
  else
    timeout -k 1 60 snap refresh --unhold lxd || failed reason=snap-refresh-unhold
  fi
  query_refresh_hold
  case $?:$requested_hold in
    0:yes | 1:no) finish_done "held=$requested_hold" ;;
    1:yes) failed reason=not-held ;;
    0:no) failed reason=still-held ;;
    *) failed reason=snap-list ;;
  esac
}

# `snap list` shows a hold that expires like one that does not, so its replacement is never taken as done.
check_set_hold() {
  [ "$replaces_hold" = no ] && [ ! -e "$OWN_HOLD_FILE" ] || not_done
  query_refresh_hold
  case $?:$requested_hold in
    0:yes | 1:no) finish_done ;;
    1:yes | 0:no) not_done ;;
    *) cannot_tell ;;
  esac
}
