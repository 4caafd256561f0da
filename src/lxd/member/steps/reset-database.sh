# Discards a stopped member's copy of the cluster database, so that the leader sends it a new one. The files remain in
# the run's backup, which must be intact. local.db is not touched.
#
# The directory always keeps a metadata file. It holds the member's raft term and vote, and without a term the member
# with raft ID 1 founds a new, empty database when it starts. The files are therefore removed in place, and the host may
# lose power at any point.
. lib/backup.sh
. lib/raft-rewrite.sh

define_reset_database() {
  describe disaster change
  required run is_run_id; run_id=$value
  backup_dir="$LOCKSTEP_DIR/$run_id"
  global_dir="$DATABASE_DIR/global"
}

run_reset_database() {
  [ ! -e "$backup_dir/database-reset" ] || already
  require_lxd_stopped
  is_backup_intact "$backup_dir" && [ "$(first_line "$backup_dir/database.label")" = yes ] ||
    refused reason=no-verified-backup
  mkdir -p "$global_dir" || failed reason=write

  select_raft_metadata
  if [ -z "$kept_metadata" ]; then write_raft_metadata || failed reason=write; fi
  for entry in "$global_dir"/* "$global_dir"/.[!.]*; do
    [ "$entry" = "$global_dir/$kept_metadata" ] || rm -rf "$entry" || failed reason=remove
  done
  sync "$global_dir" && : >"$backup_dir/database-reset" && sync "$backup_dir" || failed reason=write
  finish_done "term=$kept_term"
}

check_reset_database() {
  [ ! -e "$backup_dir/database-reset" ] || finish_done
  not_done
}

# Sets $kept_metadata and $kept_term from the newer of the valid metadata files. Such a file has four 64-bit numbers:
# format 1, a version, the term and the vote. A version or term beyond 32 bits is taken as damage.
select_raft_metadata() {
  kept_metadata='' kept_version=0
  for metadata_name in metadata1 metadata2; do
    [ -f "$global_dir/$metadata_name" ] && [ "$(stat -c %s "$global_dir/$metadata_name")" = 32 ] || continue
    # shellcheck disable=SC2046 # The numbers are split on purpose.
    set -- $(od -An -v -tu4 --endian=little <"$global_dir/$metadata_name")
    [ $# = 8 ] && [ "$1 $2 $4 $6" = '1 0 0 0' ] && [ "$3" -gt "$kept_version" ] && [ "$5" -gt 0 ] || continue
    kept_metadata=$metadata_name kept_version=$3 kept_term=$5
  done
}

# Writes format 1, version 1, term 1 and no vote. The member adopts the leader's term with the first message.
write_raft_metadata() {
  kept_metadata=metadata1 kept_term=1
  {
    printf '\001\0\0\0\0\0\0\0%.0s' 1 2 3
    printf '\0\0\0\0\0\0\0\0'
  } >"$DATABASE_DIR/.metadata" && sync "$DATABASE_DIR/.metadata" &&
    mv -fT "$DATABASE_DIR/.metadata" "$global_dir/metadata1" && sync "$global_dir"
}
