/**
 * Probe section for the LXD daemon: systemd unit, readiness, `/1.0`, live tables and cluster member list. The order
 * matters for safety. The socket is used only while the unit is active, because connecting to the socket of a stopped
 * service starts LXD and its instances. Readiness is requested first, because on a waiting member the public API hangs
 * while `/internal` responds. The global database is queried only after LXD has opened it, because each earlier query
 * causes a panic and a stack trace in the journal.
 */
import { AUTOSTART_SQL } from './autostart.ts';
import { SOCKET_UNIT, SERVICE_UNIT } from './prologue.ts';

const SETTING_KEYS = ['cluster.offline_threshold', 'cluster.healing_threshold', 'core.shutdown_timeout'] as const;

/** Selects `*` because LXD 4.0 names the state column `pending`. */
export const NODES_SQL = 'SELECT * FROM nodes';
export const SCHEMA_SQL = 'SELECT MAX(version) AS version FROM schema';
export const SETTINGS_SQL = `SELECT key, value FROM config WHERE key IN (${SETTING_KEYS.map((key) => `'${key}'`).join(',')})`;
export const RAFT_SQL = 'SELECT * FROM raft_nodes';
export const ADDRESS_SQL = `SELECT key, value FROM config WHERE key = 'cluster.https_address'`;

/**
 * The SQL statements that are sent in one `/internal/sql` request. LXD splits them at the semicolons and returns one
 * result for each.
 */
const GLOBAL_SQL = [NODES_SQL, SCHEMA_SQL, SETTINGS_SQL].join('; ');
const LOCAL_SQL = [RAFT_SQL, SCHEMA_SQL, ADDRESS_SQL].join('; ');

/** Builds the JSON body of an `/internal/sql` request as a single-quoted shell argument. */
function buildSqlBody(database: string, query: string): string {
  return `'${JSON.stringify({ database, query }).replaceAll("'", '\\u0027')}'`;
}

function buildCurlArgs(name: string, path: string, seconds: number, extraArgs = ''): string {
  return `-sS -f -m ${String(seconds)} --unix-socket "$U" -o "$T/${name}" -w "${name} %{http_code}\\n"${extraArgs} "http://lxd${path}"`;
}

const LOCAL_REQUEST = buildCurlArgs('local', '/internal/sql', 3, ` -d ${buildSqlBody('local', LOCAL_SQL)}`);
const AUTOSTART_REQUEST = buildCurlArgs(
  'autostart',
  '/internal/sql',
  3,
  ` -d ${buildSqlBody('global', AUTOSTART_SQL)}`,
);
const GLOBAL_REQUEST = buildCurlArgs('global', '/internal/sql', 3, ` -d ${buildSqlBody('global', GLOBAL_SQL)}`);

/**
 * `read_journal` reads the journal at most once. `has_opened` tests whether a daemon that is not ready has opened the
 * global database anyway. That is the case while a release without LXD's version skew fix (canonical/lxd#15314) waits
 * for older members. Its "Wait for other cluster nodes" message must be newer than the last start.
 */
const JOURNAL = `read_journal() {
  [ -e "$T/journal.rc" ] || run journal 3 journalctl -u ${SERVICE_UNIT} -n 300 -o short-iso-precise --no-pager -q
}
has_opened() {
  read_journal
  case $(grep -aoE '=> Starting LXD|Wait for other cluster nodes' "$T/journal" | tail -n 1) in Wait*) return 0 ;; esac
  return 1
}
`;

/**
 * `ask_curl` sends the probe's LXD API requests with one curl process over one connection, and `--fail-early` stops at
 * the first failure. `-q` must come first and disables root's `.curlrc`, in which an `ipv4` line would make curl refuse
 * a Unix socket.
 */
const ASK_CURL = `ask_curl() {
  timeout -k 1 7 curl -q --fail-early ${buildCurlArgs('ready', '/internal/ready', 2)} \\
    --next ${buildCurlArgs('api', '/1.0', 3)} \\
    --next ${LOCAL_REQUEST} \\
    --next ${GLOBAL_REQUEST} \\
    --next ${buildCurlArgs('members', '/1.0/cluster/members?recursion=1', 3)} \\
    --next ${AUTOSTART_REQUEST} >"$T/http" 2>"$T/http.err" </dev/null
  echo $? >"$T/http.rc"
  while read -r name code; do [ "$name" = ready ] && ready=$code; done <"$T/http"
  if [ "$ready" = 503 ]; then
    set -- ${LOCAL_REQUEST}
    if has_opened; then
      set -- "$@" --next ${GLOBAL_REQUEST} \\
        --next ${AUTOSTART_REQUEST}
    fi
    timeout -k 1 4 curl -q "$@" >>"$T/http" 2>>"$T/http.err" </dev/null
  fi
  for part in api local global members autostart; do [ -s "$T/$part" ] && echo 0 >"$T/$part.rc"; done
}
`;

/**
 * The timeout for each CLI call, in seconds. A snap command starts in about 0.25 s, and takes ten times as long on a
 * busy host.
 */
const CLI_TIMEOUT_S = '5';

/**
 * `ask_cli` is the fallback without curl and runs one `lxd` or `lxc` process per request. It names `local:` because
 * root's default remote may be another server.
 */
const ASK_CLI = `ask_cli() {
  run waitready ${CLI_TIMEOUT_S} lxd waitready --timeout 1
  read -r rc <"$T/waitready.rc"
  if [ "$rc" = 0 ]; then ready=200
  elif grep -qsE '<nil>|not ready yet' "$T/waitready" "$T/waitready.err"; then ready=503
  fi
  echo "ready $ready" >"$T/http"; echo 0 >"$T/http.rc"
  case $ready in 200|503) ;; *) return 0 ;; esac
  run local-text ${CLI_TIMEOUT_S} lxd sql local "${LOCAL_SQL}" &
  if [ "$ready" = 200 ] || has_opened; then
    run global-text ${CLI_TIMEOUT_S} lxd sql global "${GLOBAL_SQL}" &
    run autostart-text ${CLI_TIMEOUT_S} lxd sql global "${AUTOSTART_SQL}" &
  fi
  if [ "$ready" = 200 ]; then
    run api ${CLI_TIMEOUT_S} lxc query local:/1.0 &
    run members ${CLI_TIMEOUT_S} lxc query "local:/1.0/cluster/members?recursion=1" &
  fi
  wait
}
`;

/**
 * `show` runs `systemctl show` for both LXD's service and its socket unit. The service has no install section, so only
 * the socket shows whether LXD is disabled.
 */
const SHOW = `show() {
  run "$1" 3 systemctl show ${SERVICE_UNIT} ${SOCKET_UNIT} --property=LoadState,ActiveState,SubState,UnitFileState,Result,MainPID,NRestarts
}
`;

/**
 * `daemon` returns as soon as a healthy member has answered. Otherwise it also samples systemd's restart counter again,
 * reads the journal, and reads the database tables from disk.
 */
const DAEMON = `daemon() {
  active= ready=000
  show unit
  while IFS== read -r key value; do case $key:$active in ActiveState:) active=$value ;; esac; done <"$T/unit"
  if [ "$active" = active ]; then
    if command -v curl >/dev/null; then ask_curl; else ask_cli; fi
  fi
  if [ "$ready" = 200 ] && { [ -s "$T/global" ] || [ -s "$T/global-text" ]; }; then return 0; fi
  [ "$ready" = 200 ] || { sleep 1; show unit-later; } &
  read_journal &
  [ -s "$T/global" ] || [ -s "$T/global-text" ] || disk
  wait
}
`;

export const DAEMON_SCRIPT = SHOW + JOURNAL + ASK_CURL + ASK_CLI + DAEMON;
