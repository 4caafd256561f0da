# The free space of this member's local storage pools. It is read only on request, because the daemon starts programs to
# measure ZFS and LVM. A `dir` or `btrfs` pool is measured directly, in the daemon's view of the file systems: the daemon's
# own figure counts the blocks as free that are reserved for root, and that no container can use.
#
# The part `pools` is the result of $LOCAL_POOLS_SQL. The part `pool-space` has one line per pool: `NAME stat FIGURES`
# with $FREE_SPACE_FORMAT, or `NAME api JSON`.
. lib/json.sh
. probe/frame.sh
. probe/processes.sh
. probe/queries.sh

LOCAL_POOLS_BODY="{\"database\":\"global\",\"query\":\"$LOCAL_POOLS_SQL\"}"
# No further pool is measured after this time, so that many slow pools cannot fail the probe.
POOLS_TIME_LIMIT_CS=300

# The request is part of the nonce, because an older program would refuse a new argument.
wants_pool_space() {
  case $nonce in pools-* | links-pools-*) return 0 ;; esac
  return 1
}

# Requires a daemon that is online.
collect_pool_space() {
  command -v curl >/dev/null || return 0
  capture_part pools $((3 + extra_s)) curl -q -sS -f --unix-socket "$LXD_SOCKET" -d "$LOCAL_POOLS_BODY" http://lxd/internal/sql
  select_json 'metadata/Results/0/rows/*/0' <"$parts_dir/pools" >"$parts_dir/pool-names" 2>/dev/null || return 0
  read_recorded_pid
  read_uptime
  pools_deadline_cs=$((uptime_cs + POOLS_TIME_LIMIT_CS))
  while IFS=/ read -r pool_driver pool_name; do
    case $pool_name in '' | .* | *[!A-Za-z0-9._-]*) continue ;; esac
    read_uptime
    [ "$uptime_cs" -lt "$pools_deadline_cs" ] || break
    case $pool_driver in
      dir | btrfs) print_file_system_space ;;
      *) has_pending_measurement || print_reported_space ;;
    esac
  done <"$parts_dir/pool-names" >"$parts_dir/pool-space" 2>/dev/null
  add_part pool-space 0
}

print_file_system_space() {
  timeout -k 1 3 stat -f -c "$pool_name stat $FREE_SPACE_FORMAT" \
    "$PROC/$pid/root${DATA_DIR#"$ROOT"}/storage-pools/$pool_name" </dev/null
  case $? in 0 | 124 | 137) ;; *) print_reported_space ;; esac
}

print_reported_space() {
  pool_response=$(timeout -k 1 3 curl -q -sS -f --unix-socket "$LXD_SOCKET" \
    "http://lxd/1.0/storage-pools/$pool_name/resources" </dev/null) &&
    pool_space=$(select_json_in "$pool_response" metadata space/total space/used) &&
    echo "$pool_name api $pool_space"
}

# Tests whether a program that the daemon has started for an earlier request still runs. The daemon never cancels one, so
# on a suspended pool they would pile up. `read` drops the NUL bytes between the arguments.
has_pending_measurement() {
  for children_file in "$PROC/$pid"/task/*/children; do
    child_pids=
    read -r child_pids <"$children_file"
    for child_pid in $child_pids; do
      child_command=
      read -r child_command <"$PROC/$child_pid/cmdline"
      case $child_command in *zfsget* | *zfslist* | lvs* | */lvs*) return 0 ;; esac
    done
  done
  return 1
}
