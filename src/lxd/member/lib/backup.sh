# A run's database backup: database.tgz in the run's directory, next to its recorded size and hash.

# Each backup has a second hard link here, because removing the snap deletes its data directory, including LXD's
# database and the backups.
EXTERNAL_BACKUP_DIR="$ROOT/var/backups/lockstep"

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
