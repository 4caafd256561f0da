# Whether a file system accepts writes, from what the kernel shows of its mount.
#
# A mount is described as `OPTIONS`, those of the mount and of its file system. After an error, ext4 keeps the option `rw`
# in most kernels. So if it has recorded one, the description continues with
# `error TIME func=FUNCTION MOUNT_TIME errors=POLICY`. The record can be older than the mount, which is as old as its
# journal's thread.

# shellcheck disable=SC2016 # These are awk's fields.
MOUNT_FUNCTIONS='
  function read_first(file,    line) {
    getline line <file
    close(file)
    return line
  }
  function read_value(file, prefix,    line, value) {
    while ((getline line <file) > 0) if (index(line, prefix) == 1) value = substr(line, length(prefix) + 1)
    close(file)
    return value
  }
  function describe_ext4_error(    name, folder, thread) {
    name = read_value(root "/sys/dev/block/" $3 "/uevent", "DEVNAME=")
    folder = root "/sys/fs/ext4/" name "/"
    if (read_first(folder "errors_count") + 0 == 0) return ""
    split(read_first(root "/proc/" read_first(folder "journal_task") "/stat"), thread, " ")
    return sprintf(" error %s func=%s %.0f errors=%s", read_first(folder "last_error_time"),
      read_first(folder "last_error_func"), read_value(root "/proc/stat", "btime ") + thread[22] / 100,
      read_value(root "/proc/fs/ext4/" name "/options", "errors="))
  }
  function describe_mount() {
    return $6 "," $NF ($(NF - 2) == "ext4" ? describe_ext4_error() : "")
  }'

# print_mount LABEL DIRECTORY PID: describes the directory's mount among those of that process. The ID of an open
# directory's mount is exact, even with symbolic links and stacked mounts.
# shellcheck disable=SC2016
print_mount() {
  [ -d "$2" ] && [ -r "$PROC/$3/mountinfo" ] || return 0
  awk -v root="$ROOT" -v label="$1" "$MOUNT_FUNCTIONS"'
    $1 == "mnt_id:" { id = $2 }
    $1 == id { print label " " describe_mount() }' "$PROC/self/fdinfo/3" "$PROC/$3/mountinfo" 3<"$2"
}

# print_volume_mounts POOL PID: prints `POOL volume TYPE/NAME DESCRIPTION` for each volume of a container, and each custom
# volume, that has a file system of its own which may have stopped writing. It ends with `POOL volumes-read`.
# shellcheck disable=SC2016
print_volume_mounts() {
  awk -v root="$ROOT" -v pool="$1" "$MOUNT_FUNCTIONS"'
    $(NF - 2) != "zfs" && match($5, "/storage-pools/[^/]+/(containers|custom)/[^/]+$") {
      split(substr($5, RSTART), path, "/")
      if (path[3] != pool) next
      description = describe_mount()
      if (description ~ /,(ro|emergency_ro|shutdown)(,|$)| /) print pool " volume " path[4] "/" path[5] " " description
    }
    END { if (NR > 0) print pool " volumes-read" }' "$PROC/$2/mountinfo"
}
