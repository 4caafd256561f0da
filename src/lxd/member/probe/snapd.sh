# Queries snapd's REST API about the LXD snap. The JSON has details that the tables of the `snap` command omit, such as
# when a change started, why it failed, and when a refresh hold ends. The probe always requests the tables too, because
# they are the only source on a host without curl.
. probe/frame.sh

# A larger response is discarded in favor of the tables. It can be large because it lists every task of every change.
MAX_SNAPD_RESPONSE_BYTES=1048576

collect_snapd_api() {
  [ -e "$ROOT/run/snapd.socket" ] && command -v curl >/dev/null || return 0
  set -- -sS -f -m 8 --unix-socket "$ROOT/run/snapd.socket"
  timeout -k 1 16 curl -q "$@" -o "$parts_dir/snapd-snap" http://localhost/v2/snaps/lxd \
    --next "$@" -o "$parts_dir/snapd-changes" 'http://localhost/v2/changes?select=all&for=lxd' 2>/dev/null </dev/null
  for part in snapd-snap snapd-changes; do
    [ -s "$parts_dir/$part" ] && [ "$(wc -c <"$parts_dir/$part")" -le "$MAX_SNAPD_RESPONSE_BYTES" ] || continue
    add_part "$part" 0
  done
}
