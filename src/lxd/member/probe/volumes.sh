# Looks into this member's copies of the volumes that $SPLIT_VOLUMES_SQL has found, which normally are none. Only the
# volumes of dir and btrfs pools can be read without mounting them. The part `volumes` has lines of the form
# `DRIVER/POOL/FOLDER/NAME data|empty`. An unmounted pool lacks the folder, and gets no line.
. probe/frame.sh
. probe/processes.sh

VOLUME_NAME_PATTERN='[A-Za-z0-9_][A-Za-z0-9._+:@=,~-]*'
# It runs in a shell of its own, because a pool can hang.
# shellcheck disable=SC2016 # That shell expands the variables.
VOLUME_TEST='cd "$0" || exit; for entry; do volume=${entry#*/}; [ -d "${volume%/*}" ] || continue; content=empty; '\
'for file in "$volume"/rootfs/* "$volume/root.img"; do if [ -e "$file" ]; then content=data; fi; done; '\
'echo "$entry $content"; done'

# has_split_volumes FILE: costs no process.
has_split_volumes() {
  while read -r records_line || [ -n "$records_line" ]; do
    case $records_line in */containers/* | */virtual-machines/*) return 0 ;; esac
  done <"$1"
  return 1
}

collect_volumes() {
  records_file=$parts_dir/records
  [ -s "$records_file" ] || records_file=$parts_dir/records-text
  [ -s "$records_file" ] && has_split_volumes "$records_file" || return 0
  volume_entries=$(grep -aoE "(dir|btrfs)/$VOLUME_NAME_PATTERN/(containers|virtual-machines)/$VOLUME_NAME_PATTERN" "$records_file")
  [ -n "$volume_entries" ] || return 0
  read_recorded_pid
  # shellcheck disable=SC2086 # The list is split on purpose.
  capture_part volumes $((2 + extra_s)) sh -c "$VOLUME_TEST" "$PROC/$pid/root${DATA_DIR#"$ROOT"}/storage-pools" $volume_entries
}
