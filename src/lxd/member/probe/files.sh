# What is on the member's disk: leftover files, LXD's state file, certificates, the lock file, sizes and missing
# commands. Shell builtins are used where possible, to avoid starting processes.
. probe/boot.sh
. probe/frame.sh
. probe/database-files.sh
. probe/mounts.sh

# The commands that this program calls, apart from sudo and those that come with snapd and LXD.
EXPECTED_COMMANDS="base64 cat chgrp chmod cksum cp cut date dd du env head id ln ls mkdir mktemp mv od paste readlink rm \
sha256sum sleep sort stat sync tail timeout tr uname wc sh grep sed awk journalctl systemctl tar flock curl sqlite3 \
logger openssl"

collect_files() {
  print_file_facts >"$parts_dir/files" 2>/dev/null
  add_part files 0
  collect_unfinished_packages
  collect_certificate "$DATA_DIR" cluster.crt
  collect_certificate "$DATA_DIR" server.crt
  if [ -e "$LOCKSTEP_DIR/new-cluster.crt" ] || [ -e "$LOCKSTEP_DIR/new-cluster.key" ]; then
    collect_certificate "$LOCKSTEP_DIR" new-cluster.crt
  fi
  if [ -e "$DATABASE_DIR/patch.global.sql" ]; then
    capture_part patch 2 head -c 4096 "$DATABASE_DIR/patch.global.sql"
  fi
  if [ -d "$DATABASE_DIR" ]; then
    capture_part size 3 du -sb "$DATABASE_DIR"
    # A running daemon renames and removes raft segments. du complains about one that is gone, but prints the total.
    if [ -s "$parts_dir/size.err" ] && ! grep -qv 'No such file' "$parts_dir/size.err"; then add_part size 0; fi
    capture_unlimited free stat -f -c "$FREE_SPACE_FORMAT" "$DATABASE_DIR"
  fi
  if is_snap && [ -e "$SNAP_DIR/current" ]; then
    capture_unlimited versions print_snap_versions
    capture_unlimited stop-script count_crash_handling "$SNAP_DIR/current/commands/daemon.stop"
  fi
}

# Prints FILE:LINE for the version line of each installed revision.
print_snap_versions() {
  for file in "$SNAP_DIR"/[0-9x]*/meta/snap.yaml; do
    [ -f "$file" ] || continue
    while IFS= read -r line || [ -n "$line" ]; do
      case $line in version:*) printf '%s:%s\n' "$file" "$line"; break ;; esac
    done <"$file"
  done
}

# count_crash_handling SCRIPT: prints 1 if the script mentions the state `crashed`, and otherwise 0.
count_crash_handling() {
  [ -f "$1" ] && [ -r "$1" ] || return 2
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in *crashed*) echo 1; return 0 ;; esac
  done <"$1"
  echo 0
}

# Prints one line per fact.
print_file_facts() {
  if [ -d "$DATABASE_DIR" ] && [ -r "$DATABASE_DIR" ] && [ -x "$DATABASE_DIR" ]; then
    echo readable
  elif [ -e "$DATA_DIR" ]; then
    echo unreadable
  fi
  for database in local global; do
    if [ -e "$DATABASE_DIR/patch.$database.sql" ] || [ -L "$DATABASE_DIR/patch.$database.sql" ]; then
      echo "patch-$database"
    fi
  done
  [ -e "$DATABASE_DIR/lxd_recovery_db.tar.gz" ] && echo recovery-tarball
  [ -e "$DATA_DIR/cluster.ca" ] && echo cluster-ca
  [ -f "$LOCKSTEP_DIR/new-cluster.key" ] && echo new-cluster-key
  [ -f "$COMMON_DIR/lxd.debug" ] && [ -x "$COMMON_DIR/lxd.debug" ] && echo lxd-debug
  [ -e "$SNAP_DIR/current" ] && echo current
  for file in state lxd.pid lxcfs.pid; do
    [ -r "$COMMON_DIR/$file" ] && [ -f "$COMMON_DIR/$file" ] || continue
    printf '%s ' "$file"
    first_line "$COMMON_DIR/$file"
    echo
  done
  printf 'boot-id '
  first_line "$PROC/sys/kernel/random/boot_id"
  echo
  if [ -e "$ROOT/var/run/reboot-required" ]; then echo 'reboot-required yes'; else echo 'reboot-required no'; fi
  [ ! -f "$ROOT/var/run/reboot-required.pkgs" ] || while IFS= read -r line; do
    printf 'reboot-required-by %s\n' "$line"
  done <"$ROOT/var/run/reboot-required.pkgs"
  print_kernel_facts
  print_apt_state
  print_mount mount-options "$DATABASE_DIR" self
  print_lock_fact
  print_installation_facts
  print_missing_commands
}

# Prints the times of the files that decide which updates are pending. apt and dpkg replace theirs by renaming.
print_apt_state() {
  [ -f "$DPKG_DIR/status" ] && [ -d "$ROOT/etc/apt" ] || { echo 'apt-state none'; return 0; }
  stat -c 'apt-state %.Y' "$DPKG_DIR/status" "$ROOT/var/lib/apt/lists" \
    "$ROOT"/etc/apt/apt.conf* "$ROOT"/etc/apt/sources.list* "$ROOT"/etc/apt/preferences* "$ROOT"/etc/apt/*.d/*
}

# collect_certificate DIRECTORY NAME: adds the first certificate in that PEM file, as Base64. Anything else in the
# file, such as a private key that was appended to it, is skipped.
collect_certificate() {
  add_part "$2" 0
  [ -f "$1/$2" ] && [ -r "$1/$2" ] || return 0
  is_certificate=no
  while IFS= read -r line; do
    case $is_certificate:$line in
      'no:-----BEGIN CERTIFICATE-----'*) is_certificate=yes ;;
      yes:-----*) break ;;
      yes:*) printf '%s' "$line" ;;
    esac
  done <"$1/$2" >"$parts_dir/$2"
}

# The lock's expiry time is on the member's clock, so the current time is printed with it.
print_lock_fact() {
  if [ -f "$LOCK_FILE" ] && [ ! -L "$LOCK_FILE" ]; then
    line=
    IFS= read -r line <"$LOCK_FILE"
    printf 'marker %s %s\n' "$(date +%s)" "$line"
  elif [ -e "$LOCK_FILE" ] || [ -L "$LOCK_FILE" ]; then
    echo 'marker unreadable'
  fi
}

# Prints what reveals an installation of no known packaging.
print_installation_facts() {
  find_lxd_command
  printf 'lxd %s\n' "$lxd_command"
  if is_snap && has_incus_daemon; then echo incus; fi
}

# The client and a socket file that nothing listens on can both outlast the server's removal.
has_incus_daemon() {
  command -v incusd >/dev/null && return 0
  for file in "$ROOT/run/incus/unix.socket" "$ROOT/var/lib/incus/unix.socket"; do
    [ -e "$file" ] && grep -qsF " ${file#"$ROOT"}" "$PROC/net/unix" && return 0
  done
  return 1
}

# Sets $lxd_command to the path of `lxd`, or empties it. It ignores the script of that name from Ubuntu's
# lxd-installer, which is not LXD and would install LXD if it ran.
find_lxd_command() {
  lxd_command=
  directories=$PATH:
  while [ -n "$directories" ] && [ -z "$lxd_command" ]; do
    file=${directories%%:*}/lxd directories=${directories#*:}
    if [ -f "$file" ] && [ -x "$file" ]; then lxd_command=$file; fi
  done
  case $lxd_command in '' | "$ROOT/snap/"*) return 0 ;; esac
  if head -c 4096 "$lxd_command" 2>/dev/null | grep -q lxd-installer; then lxd_command=; fi
}

print_missing_commands() {
  missing_commands=
  for name in $EXPECTED_COMMANDS; do
    [ "$name" = sqlite3 ] && has_sqlite && continue
    command -v "$name" >/dev/null || missing_commands="$missing_commands $name"
  done
  echo "lacks$missing_commands"
}
