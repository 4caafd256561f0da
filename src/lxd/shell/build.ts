/**
 * The script builder. `shell/` holds this builder, the fragments that several steps share, and the lease and pruning
 * scripts. The step types are in `../steps/`, one per file, and the read-only probe is in `../probe/`.
 *
 * A script is one `sh` under `timeout` that reads the body from standard input, so the approver reads exactly what
 * runs, without a layer of quoting. This file also defines the result line and the exit codes. There is no general
 * shell escaping: each builder validates the values that it interpolates.
 */
import { PROLOGUE, SERVICE_UNIT } from '../probe/prologue.ts';
import { FIND_DAEMONS, OWN_PROCESSES } from '../probe/processes.ts';

/**
 * The exit codes of step scripts.
 * `already`: the target state already held, and nothing was changed.
 * `refused`: a precondition failed, and nothing was changed.
 * `foreign`: a file, such as a patch file, does not belong to this run.
 * `waiting`: the awaited condition has not been met yet.
 *
 * Codes 124 and 137 come from `timeout` and mean that the outcome is unknown. The `timeout` of uutils up to 0.7 also
 * exits with 125 if the command ends at the first signal.
 */
export const EXIT_CODES = { done: 0, already: 3, refused: 4, failed: 5, foreign: 6, waiting: 7 } as const;

const FINISH = `finish() {
  code=$1 status=$2
  shift 2
  printf 'lockstep-result %s status=%s%s\\n' "$K" "$status" "\${*:+ $*}"
  exit "$code"
}
finish_done() { finish ${String(EXIT_CODES.done)} done "$@"; }
already() { finish ${String(EXIT_CODES.already)} already "$@"; }
refused() { finish ${String(EXIT_CODES.refused)} refused "$@"; }
failed() { finish ${String(EXIT_CODES.failed)} failed "$@"; }
foreign() { finish ${String(EXIT_CODES.foreign)} foreign "$@"; }
waiting() { finish ${String(EXIT_CODES.waiting)} waiting "$@"; }
first_line() { line=; [ -f "$1" ] && { IFS= read -r line <"$1" || :; }; printf '%s' "$line"; }
`;

/** Groups of shell functions, in dependency order. A script body lists the groups that it needs in `uses`. */
const LIBRARY = {
  processes: `${OWN_PROCESSES}${FIND_DAEMONS}no_daemon() { left=$(daemons) || failed reason=processes; [ -z "$left" ]; }
`,
  state: `active_state() {
  shown=$(timeout -k 1 5 systemctl show ${SERVICE_UNIT} --property=ActiveState) || return 1
  state=
  while IFS== read -r key value; do [ "$key" = ActiveState ] && state=$value; done <<SHOWN
$shown
SHOWN
  [ -n "$state" ]
}
daemon_pid() {
  pid=$(first_line "$C/lxd.pid")
  case $pid in ''|*[!0-9]*) pid=; return 1 ;; esac
  [ -e "$P/$pid" ] && is_lxd "$P/$pid/exe"
}
lxcfs_pid() {
  pid=$(first_line "$C/lxcfs.pid")
  case $pid in ''|*[!0-9]*) echo none; return 0 ;; esac
  if [ -e "$P/$pid" ]; then echo "$pid"; else echo none; fi
}
`,
  /**
   * `ask_ready` returns 0 if LXD is ready, 1 if it is known not to be, and 2 if unknown. A timeout counts as unknown,
   * because an online but overloaded LXD also times out.
   */
  ready: `is_ready() { active_state && [ "$state" = active ] && ask_ready; }
is_not_ready() { active_state && { [ "$state" != active ] || answers_not_ready; }; }
answers_not_ready() { ask_ready; [ $? = 1 ]; }
ask_ready() {
  if command -v curl >/dev/null; then
    answer=$(timeout -k 1 3 curl -q -s -o /dev/null -m 2 -w '%{http_code}' --unix-socket "$U" http://lxd/internal/ready)
    case $?:$answer in 0:200) return 0 ;; 0:503|7:*|52:*|55:*|56:*) return 1 ;; esac
  else
    timeout -k 1 5 lxd waitready --timeout 1 >/dev/null 2>&1
    case $? in 0) return 0 ;; 1) return 1 ;; esac
  fi
  return 2
}
`,
  units: `each_of() {
  verb=$1
  shift
  timeout -k 1 60 systemctl $verb "$@"
  case $? in 0) return 0 ;; 5) ;; *) return 1 ;; esac
  for unit in "$@"; do
    timeout -k 1 20 systemctl $verb "$unit" || [ $? = 5 ] || return 1
  done
}
stop_activation() {
  each_of stop snap.lxd.daemon.unix.socket snap.lxd.user-daemon.unix.socket snap.lxd.user-daemon.service
}
start_all() {
  each_of 'start --no-block' snap.lxd.daemon.unix.socket snap.lxd.user-daemon.unix.socket ${SERVICE_UNIT}
}
activation_is_off() {
  for unit in snap.lxd.daemon.unix.socket snap.lxd.user-daemon.unix.socket; do
    case $(timeout -k 1 5 systemctl show "$unit" --property=ActiveState) in
      ActiveState=inactive|ActiveState=failed) ;;
      ActiveState=*) return 1 ;;
      *) return 2 ;;
    esac
  done
}
signal() { if [ -n "$R" ]; then env kill -s "$1" "$2"; else kill -s "$1" "$2"; fi; }
`,
  patch: `own_patch() { [ -f "$patch" ] && [ ! -L "$patch" ] && [ "$(first_line "$patch")" = "$mark" ]; }
some_patch() { [ -e "$patch" ] || [ -L "$patch" ]; }
`,
  sql: `count_of() { count_in nodes "$1"; }
count_in() {
  number=
  if command -v curl >/dev/null; then
    said=$(ask_sql "SELECT COUNT(*) FROM $1 WHERE $2") || return 1
    case $said in *'"rows":[['*) ;; *) return 1 ;; esac
    number=\${said#*'"rows":[['}
    number=\${number%%]*}
  else
    said=$(ask_sql "SELECT COUNT(*) FROM $1 WHERE $2") || return 1
    while read -r bar word _; do
      case "$bar $word" in '| '[0-9]*) number=$word ;; esac
    done <<SAID
$said
SAID
  fi
  case $number in ''|*[!0-9]*) number=; return 1 ;; esac
}
ask_sql() {
  if command -v curl >/dev/null; then
    timeout -k 1 12 curl -q -sS -f -m 10 --unix-socket "$U" -d "{\\"database\\":\\"global\\",\\"query\\":\\"$1\\"}" http://lxd/internal/sql </dev/null
  else
    timeout -k 1 12 lxd sql global "$1" </dev/null
  fi
}
`,
} as const;

export type LibraryPart = keyof typeof LIBRARY;

export interface ScriptSpec {
  /** Identifies the script in its result line: the last line of output, `lockstep-result KIND status=…`. */
  readonly kind: string;
  /** The timeout for the whole script, in seconds. */
  readonly seconds: number;
  readonly uses: readonly LibraryPart[];
  /** The script body. It must end by calling one of the `finish` functions and must not read standard input. */
  readonly body: string;
}

/** The part of a script that a step type supplies. `buildMemberScript` turns it into a complete script. */
export type ScriptBody = Pick<ScriptSpec, 'uses' | 'body'>;

const LIBRARY_ORDER: readonly LibraryPart[] = ['processes', 'state', 'ready', 'units', 'patch', 'sql'];

export function buildMemberScript({ kind, seconds, uses, body }: ScriptSpec): string {
  const parts = LIBRARY_ORDER.filter((name) => uses.includes(name)).map((name) => LIBRARY[name]);
  return [
    `timeout -k 5 ${String(seconds)} sh -s <<'LOCKSTEP'\n`,
    PROLOGUE,
    `K=${kind}\n`,
    FINISH,
    ...parts,
    `{\n${body}} </dev/null\n`,
    'LOCKSTEP\n',
  ].join('');
}

export { formatBoundedInt, formatWaitSeconds } from '../call.ts';

/** Encodes a member name as a URL parameter value that contains no shell metacharacters. */
export function encodeTarget(name: string): string {
  return encodeURIComponent(name).replace(/[!'()*~]/g, (char) => `%${char.charCodeAt(0).toString(16)}`);
}
