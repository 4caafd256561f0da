# The privileged entry point of the installed program, for the access modes `read-only` and `restricted`. It enforces
# the member's policy, which has one line `allow GROUP` per step group. Without such a line, the member is read-only.
. core/request.sh
. lib/protected-file.sh

POLICY_FILE="$ROOT/etc/lockstep/member.conf"

# Sets $ALLOWED to the groups that the member and the key allow, each followed by a comma.
# A file that others can change allows nothing.
load_policy() {
  ALLOWED=
  is_protected_file "$POLICY_FILE" "${POLICY_FILE%/*}" || return 0
  while read -r directive group_name comment || [ -n "$directive" ]; do
    # A file that was saved on Windows has a carriage return at the end of each line.
    group_name=${group_name%[[:cntrl:]]}
    [ "$directive" = allow ] || continue
    case $comment in '' | [[:cntrl:]] | '#'*) ;; *) continue ;; esac
    [ -z "$KEY_LIMIT" ] || case ",${KEY_LIMIT#--allow=}," in *",$group_name,"*) ;; *) continue ;; esac
    case $group_name in service | instances | database | snap | packages | disaster | reboot) ALLOWED="$ALLOWED$group_name," ;; esac
  done <"$POLICY_FILE"
}

require_group() {
  # The steps of an upgrade need their own group where they install Debian packages.
  is_snap || [ "$GROUP" != snap ] || GROUP=packages
  case $GROUP in
    none) return 0 ;;
    any) [ -z "$ALLOWED" ] || return 0 ;;
    *) case ",$ALLOWED" in *",$GROUP,"*) return 0 ;; esac ;;
  esac
  timeout -k 1 2 logger -t lockstep-member -p auth.warning -- "denied: $COMMAND $ARGUMENTS" 2>/dev/null
  [ "$GROUP" != any ] || reject 'this key is read-only' reason=not-allowed
  reject "$COMMAND needs the step group $GROUP, which this key does not have" reason=not-allowed "group=$GROUP"
}

# Prints the lines that describe the member's policy, for the probe.
print_policy() {
  printf 'groups %s\n' "${ALLOWED%,}"
  [ "$ENTRY" = direct ] || echo 'forced yes'
}

main() {
  # This line separates the program's output from anything that the login shell printed.
  [ -n "${LOCKSTEP_TIMED:-}" ] || echo lockstep-begin
  parse_request "$@"
  load_policy
  require_group
  if [ -n "$TIME_LIMIT" ] && [ -z "${LOCKSTEP_TIMED:-}" ]; then
    LOCKSTEP_TIMED=yes exec timeout -k 5 "$TIME_LIMIT" "$PROGRAM" "$@"
  fi
  serve_request
}
