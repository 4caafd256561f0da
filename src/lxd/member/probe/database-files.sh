# Reads the tables from disk if the daemon does not answer. LXD writes db.bin and db.bin-wal when its database stops.
# The data may be in the WAL only, and opening the files in place would checkpoint and delete it, so the probe opens a
# copy of both. Only the results of its queries are sent, never the copy. The probe never requests `.sync`, which
# truncates both files if there is no leader.
. probe/frame.sh
. probe/queries.sh

# A database larger than this (256 MiB) is not copied.
MAX_DATABASE_COPY_BYTES=268435456

# Most hosts have no sqlite3, but the snap includes one. Outside the snap's mount namespace, that binary finds its
# libraries only through the dynamic loader of the base snap. Sets $sqlite_loader and $sqlite_libraries if it is needed.
find_sqlite() {
  sqlite_loader=
  if command -v sqlite3 >/dev/null; then return 0; fi
  [ -x "$SNAP_DIR/current/bin/sqlite3" ] && [ -r "$SNAP_DIR/current/meta/snap.yaml" ] || return 0
  base_snap=
  while read -r key value _; do
    [ "$key" = base: ] && base_snap=$value
  done <"$SNAP_DIR/current/meta/snap.yaml"
  base_libraries="$ROOT/snap/$base_snap/current/usr/lib"
  for file in "$base_libraries"/*-linux-gnu*/ld-linux*.so.* "$base_libraries"/*-linux-gnu*/ld64.so.*; do
    [ -x "$file" ] || continue
    sqlite_loader=$file loader_dir=${file%/*}
    sqlite_libraries="$SNAP_DIR/current/lib:$SNAP_DIR/current/lib/${loader_dir##*/}:$loader_dir"
    return 0
  done
}

has_sqlite() {
  [ -n "$sqlite_loader" ] || command -v sqlite3 >/dev/null
}

invoke_sqlite() {
  if [ -n "$sqlite_loader" ]; then
    timeout -k 1 4 "$sqlite_loader" --library-path "$sqlite_libraries" "$SNAP_DIR/current/bin/sqlite3" "$@"
  else
    timeout -k 1 4 sqlite3 "$@"
  fi
}

# has_live_tables local|global: tests whether the daemon has answered the queries of that database.
has_live_tables() {
  [ -s "$parts_dir/$1" ] || [ -s "$parts_dir/$1-text" ]
}

collect_database_files() {
  if ! has_sqlite; then
    add_part disk 127
    return 0
  fi
  mkdir "$parts_dir/copy"
  query_global_copy &
  has_live_tables local || query_local_copy &
  wait
  for file in "$parts_dir"/disk-*; do
    [ -e "$file" ] && add_part "${file##*/}" 0
  done
}

# print_sqlite_script [PART QUERY]...: prints the input that makes sqlite3 write each result as CSV to its part.
print_sqlite_script() {
  printf '.headers on\n.mode csv\n'
  while [ $# -gt 0 ]; do
    printf '.output %s\n%s;\n' "$parts_dir/$1" "$2"
    shift 2
  done
}

# A failing start truncates the dump and rewrites it at once, so an empty dump is read a second time. If it is still
# empty, that start had no leader, and the dump stays empty until the next start fails, which takes seconds.
query_global_copy() {
  print_sqlite_script disk-nodes "$NODES_SQL" disk-schema "$SCHEMA_SQL" disk-settings "$SETTINGS_SQL" \
    disk-autostart "$AUTOSTART_SQL" >"$parts_dir/global.sql"
  for attempt in 1 2; do
    query_database_copy "$DATABASE_DIR/global" db.bin db.bin-wal <"$parts_dir/global.sql"
    if [ -s "$parts_dir/disk-nodes" ] || [ ! -e "$DATABASE_DIR/global/db.bin" ] || [ "$attempt" = 2 ]; then break; fi
    sleep 0.3
  done
}

query_local_copy() {
  print_sqlite_script disk-raft "$RAFT_SQL" disk-local-schema "$SCHEMA_SQL" disk-address "$ADDRESS_SQL" \
    >"$parts_dir/local.sql"
  query_database_copy "$DATABASE_DIR" local.db local.db-wal local.db-journal <"$parts_dir/local.sql"
}

# query_database_copy DIRECTORY DATABASE JOURNAL...: copies the files and runs sqlite3 on the copy, with the script on
# standard input. The part stat-DATABASE has the size and time of each file before and after, which reveals a change
# during the copy. This function changes the working directory.
query_database_copy() {
  source_dir=$1 database=$2 database_files='' total_bytes=0
  stat_part=stat-$database
  shift
  for file in "$@"; do
    [ -s "$source_dir/$file" ] && database_files="$database_files $file"
  done
  [ -n "$database_files" ] || return 0
  cd "$source_dir" || return 0
  # shellcheck disable=SC2086 # The list is split on purpose.
  set -- $database_files
  if ! stat -c '%n %s %.Y' "$@" >"$parts_dir/$stat_part" 2>"$parts_dir/$stat_part.err"; then
    add_part "$stat_part" 1
    return 0
  fi
  while read -r _ size _; do total_bytes=$((total_bytes + size)); done <"$parts_dir/$stat_part"
  rm -f "$parts_dir/copy/$database" "$parts_dir/copy/$database"-*
  if [ "$total_bytes" -gt "$MAX_DATABASE_COPY_BYTES" ]; then
    # 27 is EFBIG.
    add_part "$stat_part" 27
    return 0
  fi
  if ! timeout -k 1 4 cp -- "$@" "$parts_dir/copy/" 2>"$parts_dir/$stat_part.err"; then
    add_part "$stat_part" 1
    return 0
  fi
  stat -c '%n %s %.Y' "$@" >>"$parts_dir/$stat_part" 2>/dev/null
  add_part "$stat_part" 0
  invoke_sqlite -batch -init /dev/null "$parts_dir/copy/$database" >/dev/null 2>"$parts_dir/sqlite-$database.err"
  add_part "sqlite-$database" $?
  : >"$parts_dir/sqlite-$database"
}
