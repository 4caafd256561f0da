/**
 * Probe section that queries snapd's REST API about the LXD snap. The JSON has details that the `snap` command's tables
 * omit, such as when a change started, why it failed, and when a refresh hold ends. The probe always requests the
 * tables too, because they are the only source on a host without curl.
 */
const TIMEOUT_S = 8;
/**
 * A snapd API response larger than this is discarded in favor of the `snap` command's tables. It can be large because
 * it lists every task of every change.
 */
const MAX_RESPONSE_BYTES = 1048576;

function buildCurlArgs(part: string, path: string): string {
  return `-sS -f -m ${String(TIMEOUT_S)} --unix-socket "$R/run/snapd.socket" -o "$T/${part}" "http://localhost${path}"`;
}

export const SNAPD_SCRIPT = `snapd_api() {
  [ -e "$R/run/snapd.socket" ] && command -v curl >/dev/null || return 0
  timeout -k 1 ${String(2 * TIMEOUT_S)} curl -q ${buildCurlArgs('snapd-snap', '/v2/snaps/lxd')} \\
    --next ${buildCurlArgs('snapd-changes', '/v2/changes?select=all&for=lxd')} 2>/dev/null </dev/null
  for part in snapd-snap snapd-changes; do
    [ -s "$T/$part" ] && [ "$(wc -c <"$T/$part")" -le ${String(MAX_RESPONSE_BYTES)} ] && echo 0 >"$T/$part.rc"
  done
}
`;
