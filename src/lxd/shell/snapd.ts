/**
 * What a member's snapd says, for the texts that change the revision: the revision that is installed, a change that has not ended, and
 * who keeps snapd from beginning one.
 */

const REVISION = /^x?[1-9]\d{0,8}$/;

/**
 * `snap_state` leaves the id of a `change` that has not ended, the installed `revision` and its `notes`; fails when snapd does not say.
 * In this order: a change that ends in between has then led to the revision that is read. One in `Wait` is done and waits for a reboot.
 */
export function snapState(revision: string): string {
  if (!REVISION.test(revision)) throw new Error('not a snap revision');
  return `wanted=${revision}
${SNAP_STATE}`;
}

/** Of the same without a revision that is wanted. */
export const SNAP_STATE = `snap_state() {
  revision= change= notes=
  table=$(timeout -k 1 15 snap changes lxd 2>&1) || case $table in *'no changes found'*) table= ;; *) return 1 ;; esac
  while read -r number status _; do
    case $number in ''|*[!0-9]*) continue ;; esac
    case $status in Done|Error|Hold|Undone|Wait) ;; *) change=$number ;; esac
  done <<TABLE
$table
TABLE
  table=$(timeout -k 1 15 snap list lxd) || return 1
  while read -r name _ number _ _ words; do [ "$name" = lxd ] && revision=$number notes=$words; done <<TABLE
$table
TABLE
  [ -n "$revision" ]
}
`;

/**
 * `find_session` leaves in `session` the first process that snapd counts as a running app of the snap, as snapd finds it (snapd,
 * sandbox/cgroup/scanning.go): by the name of its scope, and not in a container. Of its command line only the verb is shown: the rest
 * may hold a password. Exits with 1 if there is none, and with 2 if the process table could not be searched.
 */
export const FIND_SESSION = `find_session() {
  session=
  found=$(cd "$P" || exit 3; timeout 5 grep -HsE 'snap\\.lxd\\.[^/]*\\.scope' [0-9]*/cgroup)
  [ $? -le 2 ] || return 2
  while IFS= read -r line; do
    case $line in ''|*:/lxc.payload*|*:/machine.slice*|*:/docker*) continue ;; esac
    pid=\${line%%/*} client= verb=
    set -f
    for word in $(tr '\\0' ' ' <"$P/$pid/cmdline"); do
      [ -z "$client" ] || { verb=$word; break; }
      case \${word##*/} in lxc|lxd) client=$word ;; esac
    done
    set +f
    case $verb in ''|*[!a-z-]*) verb=unknown ;; esac
    session=" command=$verb pid=$pid user=$(stat -c %U "$P/$pid" || echo unknown)"
    return 0
  done <<FOUND
$found
FOUND
  return 1
}
`;

/** The other members may have changed already: who refuses this one has so long, in s, to let go before a person is told. */
export const PATIENCE_S = 120;

/**
 * Asks snapd for the revision once. It answers within two minutes, since it asks its store first; after a time-out, and with another
 * change under way (10), the next look tells. Its sentences are broken into lines, so words are matched. A snap in devmode, as own builds
 * are, gets another revision in devmode alone. `ownCase`: a branch for what only this verb of snap says.
 */
export function snapCommand(verb: 'refresh' | 'install', args: string, ownCase: string): string {
  return `ask() {
  case ,$notes, in *,devmode,*) mode=--devmode ;; *) mode= ;; esac
  said=$(timeout -k 1 130 snap ${verb} --no-wait ${args} 2>&1)
  code=$?
  set -f
  set -- $said
  set +f
  said=" $* "
  case $code$said in
    '0 '*)
      said=\${said% } asked=\${said##* }
      case $asked in ''|*[!0-9]*) asked=none ;; esac
      return ;;
    '10 '*|'124 '*|'125 '*|'137 '*) return ;;
    *' running apps '*|*' running hooks '*) find_session; why="session$session" ;;
    ${ownCase}
    *) failed reason=snap-${verb} code=$code ;;
  esac
  [ "$(date +%s)" -lt "$patience" ] || refused reason=$why
  sleep 2
}
`;
}
