# Archives LXD's database directory into the run's directory.
#
# With consistent=yes, LXD must be stopped, and the backup is accepted only if file names, sizes and times are the same
# before and after archiving. Otherwise LXD may be running, and the backup is labeled as evidence, not as restorable.
#
# The commands have no individual timeouts: the whole step has one, and on a stopped member every extra process prolongs
# the downtime.
. lib/backup.sh
. lib/daemon.sh
. lib/processes.sh

MAX_BACKUP_ATTEMPTS=5

define_back_up() {
  describe any change
  required run is_run_id; run_id=$value
  optional consistent is_one_of yes; consistent=${value:-no}
  backup_dir="$LOCKSTEP_DIR/$run_id"
  backup_draft="$backup_dir/.database.tgz"
}

run_back_up() {
  [ -d "$DATABASE_DIR" ] && [ -r "$DATABASE_DIR" ] && [ -x "$DATABASE_DIR" ] || refused reason=no-database
  if has_requested_backup; then
    keep_external_backup database.tgz 2>/dev/null
    finish_with_backup already
  fi
  if [ "$consistent" = yes ]; then
    read_unit_state || failed reason=systemctl
    case $state in inactive | failed) ;; *) refused reason=running "state=$state" ;; esac
    has_no_daemon || refused reason=process
  fi
  mkdir -p "$backup_dir" || failed reason=folder
  require_space_for_backup
  archive_database
  verify_backup_draft
  commit_backup_draft
  is_backup_intact "$backup_dir" || failed reason=verify
  keep_external_backup database.tgz 2>/dev/null
  finish_with_backup finish_done "files=$((file_count))" "tries=$attempts" "unchanged=$unchanged"
}

check_back_up() {
  has_requested_backup && finish_with_backup finish_done
  not_done
}

has_requested_backup() {
  is_backup_intact "$backup_dir" && [ "$(first_line "$backup_dir/database.label")" = "$consistent" ]
}

# finish_with_backup RESULT_FUNCTION [key=value...]: reports the size, hash and label of the verified backup.
finish_with_backup() {
  result_function=$1
  shift
  checksum_line=$(first_line "$backup_dir/database.tgz.sha256")
  backup_label=$(first_line "$backup_dir/database.label")
  "$result_function" "bytes=$backup_size" "sha256=${checksum_line%% *}" "consistent=$backup_label" "$@"
}

require_space_for_backup() {
  used_bytes=$(du -sb "$DATABASE_DIR") || [ -n "$used_bytes" ] || failed reason=size
  used_bytes=${used_bytes%%[!0-9]*}
  read_free_bytes "$backup_dir" || failed reason=free
  needed_bytes=$((used_bytes + BACKUP_RESERVE_BYTES))
  [ "$free_bytes" -gt "$needed_bytes" ] || refused reason=disk-low "need=$needed_bytes" "free=$free_bytes"
}

# Writes the draft archive. Sets $attempts, $listing_before, and $unchanged to whether the files stayed the same.
archive_database() {
  attempts=0 max_attempts=1 unchanged=no
  [ "$consistent" = no ] || max_attempts=$MAX_BACKUP_ATTEMPTS
  while [ "$attempts" -lt "$max_attempts" ]; do
    attempts=$((attempts + 1))
    listing_before=$(print_database_listing) || failed reason=listing
    tar -C "$DATA_DIR" -czf "$backup_draft" database
    tar_code=$?
    listing_after=$(print_database_listing) || failed reason=listing
    if [ "$tar_code" = 0 ] && [ "$listing_before" = "$listing_after" ]; then
      unchanged=yes
      return 0
    fi
    # Exit code 1 means that a file changed while tar was reading it.
    [ "$tar_code" -le 1 ] || abandon_backup reason=tar "code=$tar_code"
    sleep 0.5
  done
  [ "$consistent" = no ] || abandon_backup reason=changing "tries=$attempts"
}

# Requires a readable archive that holds more than the top directory. Sets $file_count.
verify_backup_draft() {
  archived_names=$(tar -tzf "$backup_draft") || abandon_backup reason=verify
  file_count=$(printf '%s\n' "$archived_names" | wc -l)
  [ "$file_count" -gt 1 ] || abandon_backup reason=archive
}

# Records the listing, label, size and hash, and then gives the archive its final name.
commit_backup_draft() {
  checksum_line=$(sha256sum "$backup_draft") || failed reason=sha256
  printf '%s\n' "$listing_before" >"$backup_dir/database.listing" || failed reason=write
  echo "$consistent" >"$backup_dir/database.label"
  if [ "$consistent" = no ]; then
    echo 'evidence, not restorable: the daemon may have been running' >>"$backup_dir/database.label"
  fi
  stat -c %s "$backup_draft" >"$backup_dir/database.size" || failed reason=write
  printf '%s  database.tgz\n' "${checksum_line%% *}" >"$backup_dir/database.tgz.sha256" || failed reason=write
  mv -f "$backup_draft" "$backup_dir/database.tgz" || failed reason=write
  sync "$backup_dir" "$backup_dir/database.tgz" "$backup_dir/database.size" "$backup_dir/database.tgz.sha256" ||
    failed reason=write
}

# abandon_backup key=value...: removes the draft and fails.
abandon_backup() {
  rm -f "$backup_draft"
  failed "$@"
}
