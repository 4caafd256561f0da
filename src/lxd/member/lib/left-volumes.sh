# Releases what an instance has left on this member although the cluster records it on another. Nothing here deletes data.

# run_in_data_dir SCRIPT ARGUMENT...: runs the script in the data directory as the daemon sees it. The snap has its own mounts.
run_in_data_dir() {
  data_dir_script=$1
  shift
  set -- sh -c "cd \"\$0\" && $data_dir_script" "$DATA_DIR" "$@"
  if is_snap; then set -- nsenter "--mount=$ROOT/run/snapd/ns/lxd.mnt" "$@"; fi
  timeout -k 1 30 "$@"
}

# Prints the name of the selected instance's volume, which is also that of its process.
print_volume_name() {
  case $instance_label in
    */*) printf '%s_%s' "${instance_label%/*}" "${instance_label##*/}" ;;
    *) printf '%s' "$instance_label" ;;
  esac
}

# unmap_ceph_volumes NAME: even a killed instance and an unmount write to a volume, which corrupts one that another member
# uses. So it is unmapped by force first.
unmap_ceph_volumes() {
  for rbd_device in "$ROOT"/sys/devices/rbd/*; do
    case $(first_line "$rbd_device/name") in
      "container_$1" | "virtual-machine_$1" | "virtual-machine_$1.block")
        echo "${rbd_device##*/} force" >"$ROOT/sys/bus/rbd/remove_single_major" || return 1
        ;;
    esac
  done
}

# unmount_volumes NAME: the daemon's own cleanup ends early if a move has deleted the instance's directory.
unmount_volumes() {
  # shellcheck disable=SC2016 # The inner shell expands it.
  run_in_data_dir 'for path in devices/"$1"/* storage-pools/*/containers/"$1" storage-pools/*/virtual-machines/"$1"; do
    ! mountpoint -q "$path" || umount "$path" || exit 1
  done' "$1"
}

# A start that races with a move creates the instance's directory again on the old member, and the daemon then refuses to
# move the instance back. This removes the empty directories of the instances that have left this member, and sets
# $leftover_labels to those whose directory holds something.
remove_empty_volumes() {
  leftover_labels=
  list_instance_entries || return 1
  for instance_entry in $instance_entries; do
    case $instance_entry in away:* | moved:*) select_instance "$instance_entry" ;; *) continue ;; esac
    # shellcheck disable=SC2016 # The inner shell expands it.
    run_in_data_dir 'for path in storage-pools/*/containers/"$1" storage-pools/*/virtual-machines/"$1"; do
      [ ! -e "$path" ] || rmdir "$path" || exit 1
    done' "$(print_volume_name)" || leftover_labels="$leftover_labels,$instance_label"
  done
}
