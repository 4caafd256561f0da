# Measures the instances' volumes in some of this member's local pools. It answers in the probe's output format and
# changes nothing.
#
#   pools=NAME,...   the pools, which are measured at the same time
#
# The part `volumes` has the tools' lines, each after `POOL TOOL`. The line `POOL done` says that none is missing.
. lib/api.sh
. probe/frame.sh
. probe/pools.sh
. probe/workload.sh

VOLUME_TIMEOUT_S=20

is_pool_name() {
  case $value in .* | *[!A-Za-z0-9._+:@=-]*) return 1 ;; esac
}

define_measure_volumes() {
  describe none read
  required nonce is_nonce; nonce=$value
  required pools is_list_of 64 is_pool_name; measured_pools=$value
}

run_measure_volumes() {
  create_parts_dir
  record_probe_start
  is_snap || package_daemons=$(print_daemon_pids)
  read_recorded_pid
  print_own_pools >"$parts_dir/own-pools" 2>/dev/null
  while read -r pool_driver pool_name pool_device; do
    case ,$measured_pools, in
      *",$pool_name,"*) print_volume_sizes >"$parts_dir/sizes-$pool_name.lines" 2>/dev/null </dev/null & ;;
    esac
  done <"$parts_dir/own-pools"
  wait
  cat "$parts_dir"/sizes-*.lines >"$parts_dir/volumes" 2>/dev/null
  add_part volumes 0
  print_frame
}

print_own_pools() {
  read_server_name || return 1
  own_pools_sql="SELECT driver || ' ' || pool || ' ' || device FROM ($MEMBER_POOLS_SQL) WHERE HEX(member) = '$server_name_hex'"
  request_sql "$own_pools_sql" | select_json 'metadata/Results/0/rows/*/0'
}

print_volume_sizes() {
  sizes_file=$parts_dir/sizes-$pool_name.out
  case $pool_driver in
    zfs) size_tool=zfs; run_storage_tool "$VOLUME_TIMEOUT_S" zfs list -Hp -d 2 -t filesystem,volume -o name,referenced,usedbysnapshots,used "$pool_device" ;;
    lvm) size_tool=lvs; run_storage_tool "$VOLUME_TIMEOUT_S" lvs --noheadings --units b --nosuffix -o lv_name,lv_size,data_percent "$pool_device" ;;
    *) size_tool='du'; print_directory_sizes ;;
  esac >"$sizes_file" || return 0
  while IFS= read -r line; do printf '%s %s %s\n' "$pool_name" "$size_tool" "$line"; done <"$sizes_file"
  echo "$pool_name done"
}

# Hard links count each time, because a copy does not keep them. Files of running instances may vanish meanwhile.
print_directory_sizes() {
  cd "$PROC/$pid/root${DATA_DIR#"$ROOT"}/storage-pools/$pool_name" || return 1
  timeout -k 1 "$VOLUME_TIMEOUT_S" du -slk containers/* containers-snapshots/* virtual-machines/* \
    virtual-machines-snapshots/* 2>"$sizes_file.errors"
  [ $? -le 1 ] && ! grep -qv 'No such file' "$sizes_file.errors"
}
