# A run's database backup: database.tgz in the run's directory, next to its recorded size and hash.

# Each backup is also kept here, because removing the snap deletes its data directory, including LXD's database and the
# backups.
EXTERNAL_BACKUP_DIR="$ROOT/var/backups/lockstep"
# The disk space that a backup leaves free: 64 MiB.
BACKUP_RESERVE_BYTES=67108864

# read_free_bytes DIRECTORY: sets $free_bytes.
read_free_bytes() {
  # stat prints the number of available blocks and the block size.
  free_blocks=$(stat -f -c '%a %S' "$1") || return 1
  free_bytes=$((${free_blocks% *} * ${free_blocks#* }))
}

# keep_external_backup NAME: a hard link uses no extra space, so the run's file is copied only if it is on another file
# system. If that fails too, only the original remains.
keep_external_backup() {
  original="$LOCKSTEP_DIR/$run_id/$1" external_dir="$EXTERNAL_BACKUP_DIR/$run_id"
  mkdir -p "$external_dir" || return 0
  ln -f "$original" "$original.sha256" "$external_dir" && return 0
  original_bytes=$(stat -c %s "$original") && read_free_bytes "$external_dir" || return 0
  [ "$free_bytes" -gt $((original_bytes + BACKUP_RESERVE_BYTES)) ] || return 0
  cp "$original" "$original.sha256" "$external_dir" && sync "$external_dir/$1" "$external_dir/$1.sha256" ||
    rm -f "$external_dir/$1" "$external_dir/$1.sha256"
}

# is_backup_intact RUN_DIR: tests that the archive still has the size and hash that were recorded when it was created.
# Sets $backup_size.
is_backup_intact() {
  [ -s "$1/database.tgz" ] || return 1
  backup_size=$(stat -c %s "$1/database.tgz")
  [ "$backup_size" = "$(first_line "$1/database.size")" ] || return 1
  (cd "$1" && sha256sum --status -c database.tgz.sha256 2>/dev/null)
}

# Prints the name, size and time of every database file. The backup keeps this as database.listing.
print_database_listing() {
  (cd "$DATA_DIR" && ls -lAR --time-style=+%s.%N database)
}
