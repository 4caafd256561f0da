/**
 * Probe, what snapd says of LXD over its own REST API: as JSON it has what the tables of `snap` leave out, as when a change began, why it
 * failed and until when refreshes are held. The tables are asked for all the same: a host without curl has nothing else.
 */
const SECONDS = 8;
/** Above it, in bytes, the tables do: every task of every change is in the answer. */
const LARGEST = 1048576;

function question(part: string, path: string): string {
  return `-sS -f -m ${String(SECONDS)} --unix-socket "$R/run/snapd.socket" -o "$T/${part}" "http://localhost${path}"`;
}

export const SNAPD_SCRIPT = `snapd_api() {
  [ -e "$R/run/snapd.socket" ] && command -v curl >/dev/null || return 0
  timeout -k 1 ${String(2 * SECONDS)} curl -q ${question('snapd-snap', '/v2/snaps/lxd')} \\
    --next ${question('snapd-changes', '/v2/changes?select=all&for=lxd')} 2>/dev/null </dev/null
  for part in snapd-snap snapd-changes; do
    [ -s "$T/$part" ] && [ "$(wc -c <"$T/$part")" -le ${String(LARGEST)} ] && echo 0 >"$T/$part.rc"
  done
}
`;
