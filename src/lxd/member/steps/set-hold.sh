# Holds refreshes of the LXD snap and of the MicroCloud snaps in `also` indefinitely (held=yes) or releases the hold
# (held=no), regardless of who placed it. It removes Lockstep's ownership marker, so that no later run releases the hold.
. lib/refresh-hold.sh

define_set_hold() {
  describe snap change
  required held is_one_of yes no; requested_hold=$value
  optional replace is_one_of yes; replaces_hold=${value:-no}
  optional also is_list_of 3 is_one_of microceph microovn microcloud; other_snaps=$value
}

run_set_hold() {
  rm -f "$OWN_HOLD_FILE" || failed reason=mark
  # shellcheck disable=SC2046 # The list is split on purpose.
  set -- lxd $(printf %s "$other_snaps" | tr , ' ')
  if [ "$requested_hold" = yes ]; then
    timeout -k 1 60 snap refresh --hold "$@" || failed reason=snap-refresh-hold
  else
    timeout -k 1 60 snap refresh --unhold "$@" || failed reason=snap-refresh-unhold
  fi
  query_refresh_hold
  case $?:$requested_hold in
    0:yes | 1:no) finish_done "held=$requested_hold" ;;
    1:yes) failed reason=not-held ;;
    0:no) failed reason=still-held ;;
    *) failed reason=snap-list ;;
  esac
}

# `snap list` shows a hold that expires like one that does not, so its replacement is never taken as done. Neither is a
# change of other snaps, which is safe to repeat.
check_set_hold() {
  [ "$replaces_hold" = no ] && [ -z "$other_snaps" ] && [ ! -e "$OWN_HOLD_FILE" ] || not_done
  query_refresh_hold
  case $?:$requested_hold in
    0:yes | 1:no) finish_done ;;
    1:yes | 0:no) not_done ;;
    *) cannot_tell ;;
  esac
}
