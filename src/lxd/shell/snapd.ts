/**
 * Shell functions for the scripts that change the snap revision. They ask snapd for the installed revision and any
 * change in progress, and find client sessions that would block a new change.
 */

const REVISION = /^x?[1-9]\d{0,8}$/;

/**
 * Sets `$wanted` to the given revision and defines `snap_state`. That function sets `$change` to the ID of a snapd
 * change in progress, then `$revision` and `$notes` from `snap list`, and fails if snapd does not answer. Because of
 * this order, the revision reflects any change that ends between the two queries. A change in status `Wait` counts as
 * finished, since it only waits for a reboot.
 */
export function buildSnapState(revision: string): string {
  if (!REVISION.test(revision)) throw new Error('invalid snap revision');
  return `wanted=${revision}
${SNAP_STATE}`;
}

/** Defines `snap_state` without setting `$wanted`. See `buildSnapState`. */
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
 * `find_session` sets `$session` to the first process that snapd counts as a running app of the snap. Like snapd
 * (sandbox/cgroup/scanning.go), it matches the cgroup scope name and skips containers. Only the subcommand is reported,
 * because the rest of the command line may contain a password. It returns 1 if there is no session and 2 if the process
 * table cannot be searched.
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

/**
 * How long to retry, in seconds, while something blocks the snap change, before the step fails. Other members may
 * already have changed version by then.
 */
export const BLOCKED_RETRY_TIMEOUT_S = 120;

/**
 * Defines `ask`, which requests the revision from snapd once. snapd can take two minutes to answer, because it contacts
 * the snap store first. After a timeout or exit code 10 (another change is in progress), the caller's next poll
 * determines the state. snapd wraps its messages, so whitespace is normalized before matching. A snap in devmode, such
 * as a local build, can only change revision with `--devmode`. `extraCase` is a `case` branch for errors specific to
 * this snap subcommand.
 */
export function buildSnapRequest(subcommand: 'refresh' | 'install', args: string, extraCase: string): string {
  return `ask() {
  case ,$notes, in *,devmode,*) mode=--devmode ;; *) mode= ;; esac
  said=$(timeout -k 1 130 snap ${subcommand} --no-wait ${args} 2>&1)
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
    ${extraCase}
    *) failed reason=snap-${subcommand} code=$code ;;
  esac
  [ "$(date +%s)" -lt "$patience" ] || refused reason=$why
  sleep 2
}
`;
}
