# What snapd knows about the LXD snap and MicroCloud's other snaps. One curl process asks its REST API, whose JSON also has
# details that the tables of the `snap` command omit, such as when a change started, why it failed, and when a refresh hold
# ends. The `snap` command is the fallback for each answer that the API did not give, except the time of the next refresh.
. probe/frame.sh

# A query takes 2 to 3 s on a host that is busy with a crash loop, and no plan can be made without the answer.
SNAP_QUERY_TIMEOUT_S=10
# A larger response is discarded in favor of the table. It can be large because it lists every task of every change.
MAX_SNAPD_RESPONSE_BYTES=1048576

collect_snap() {
  snapd_code=0
  if [ -e "$ROOT/run/snapd.socket" ] && command -v curl >/dev/null; then collect_snapd_api; fi
  fall_back_to_snap snap list lxd
  fall_back_to_snap changes changes lxd
  fall_back_to_snap hold get system refresh.hold
  fall_back_to_snap store get system store.access
  if has_companion_snaps; then fall_back_to_snap companions list microceph microovn microcloud; fi
  wait
}

has_companion_snaps() { [ -e "$ROOT/snap/microceph" ] || [ -e "$ROOT/snap/microovn" ] || [ -e "$ROOT/snap/microcloud" ]; }

# Adds the parts snapd-NAME and sets $snapd_code. snapd answers 400 for an option that is not set.
collect_snapd_api() {
  snapd_requests='snap:snaps/lxd changes:changes?select=all&for=lxd hold:snaps/system/conf?keys=refresh.hold'
  snapd_requests="$snapd_requests store:snaps/system/conf?keys=store.access system:system-info"
  if has_companion_snaps; then snapd_requests="$snapd_requests companions:snaps?snaps=microceph,microovn,microcloud"; fi
  set -f --
  for snapd_request in $snapd_requests; do
    name=${snapd_request%%:*}
    set -- "$@" ${1:+--next} -s --unix-socket "$ROOT/run/snapd.socket" -o "$parts_dir/snapd-$name" \
      -w "$name %{http_code} %{size_download}\\n" "http://localhost/v2/${snapd_request#*:}"
  done
  set +f
  timeout -k 1 "$SNAP_QUERY_TIMEOUT_S" curl -q --fail-early "$@" >"$parts_dir/snapd-results" 2>/dev/null </dev/null
  snapd_code=$?
  [ "$snapd_code" = 0 ] || return 0
  while read -r name http_code size; do
    case $name:$http_code in *:200 | hold:400 | store:400) ;; *) continue ;; esac
    if [ "$size" -le "$MAX_SNAPD_RESPONSE_BYTES" ]; then add_part "snapd-$name" 0; fi
  done <"$parts_dir/snapd-results"
}

# fall_back_to_snap NAME ARGUMENT...: starts `snap` unless the API has answered. If the API timed out, so would `snap`.
fall_back_to_snap() {
  name=$1
  shift
  [ ! -e "$parts_dir/snapd-$name.rc" ] || return 0
  case $snapd_code in
    124 | 125 | 137) add_part "$name" "$snapd_code" ;;
    *) capture_part "$name" "$SNAP_QUERY_TIMEOUT_S" snap "$@" & ;;
  esac
}
