/**
 * Probe section that reads the database tables from disk if the daemon does not answer. LXD writes `db.bin` and
 * `db.bin-wal` when its database stops. The data may be in the WAL only, and opening the files in place would
 * checkpoint and delete it, so the probe opens a copy of both. A failing start truncates the dump before rewriting it,
 * so an empty dump is retried for up to one second. The probe never requests `.sync`, which truncates both files if
 * there is no leader.
 *
 * Most hosts have no sqlite3, but the snap includes one. Outside the snap's mount namespace, that binary finds its
 * libraries only through the dynamic loader of the base snap.
 */
import { AUTOSTART_SQL } from './autostart.ts';
import { ADDRESS_SQL, NODES_SQL, RAFT_SQL, SCHEMA_SQL, SETTINGS_SQL } from './daemon.ts';

/** A database dump larger than this (256 MiB) is not copied. */
const MAX_DUMP_BYTES = 268435456;

function buildSqliteInput(sections: readonly (readonly [string, string])[]): string {
  return `.headers on\n.mode csv\n${sections.map(([name, sql]) => `.output $T/${name}\n${sql};\n`).join('')}`;
}

const GLOBAL_SECTIONS = buildSqliteInput([
  ['disk-nodes', NODES_SQL],
  ['disk-schema', SCHEMA_SQL],
  ['disk-settings', SETTINGS_SQL],
  ['disk-autostart', AUTOSTART_SQL],
]);
const LOCAL_SECTIONS = buildSqliteInput([
  ['disk-raft', RAFT_SQL],
  ['disk-local-schema', SCHEMA_SQL],
  ['disk-address', ADDRESS_SQL],
]);

/**
 * `find_sqlite` sets `$loader` and `$libraries` for the snap's own sqlite3, and fails if the snap has none. A shell
 * function named `sqlite3` then makes `command -v sqlite3` succeed.
 */
const SQLITE = `find_sqlite() {
  [ -x "$S/current/bin/sqlite3" ] && [ -r "$S/current/meta/snap.yaml" ] || return 1
  base=
  while read -r key value _; do [ "$key" = base: ] && base=$value; done <"$S/current/meta/snap.yaml"
  for loader in "$R/snap/$base/current/usr/lib"/*-linux-gnu*/ld-linux*.so.* "$R/snap/$base/current/usr/lib"/*-linux-gnu*/ld64.so.*; do
    [ -x "$loader" ] || continue
    place=\${loader%/*}
    libraries="$S/current/lib:$S/current/lib/\${place##*/}:$place"
    return 0
  done
  return 1
}
query() { timeout -k 1 4 sqlite3 "$@"; }
if ! command -v sqlite3 >/dev/null && find_sqlite; then
  query() { timeout -k 1 4 "$loader" --library-path "$libraries" "$S/current/bin/sqlite3" "$@"; }
  sqlite3() { query "$@"; }
fi
`;

export const DISK_SCRIPT = `${SQLITE}disk() {
  if ! command -v sqlite3 >/dev/null; then echo 127 >"$T/disk.rc"; return 0; fi
  mkdir "$T/copy"
  global_dump &
  [ -s "$T/local" ] || [ -s "$T/local-text" ] || dump "$D" local.db local.db-wal local.db-journal <<SQL &
${LOCAL_SECTIONS}SQL
  wait
  for f in "$T"/disk-*; do [ -e "$f" ] && echo 0 >"$f.rc"; done
}
global_dump() {
  for try in 1 2 3 4; do
    dump "$D/global" db.bin db.bin-wal <<SQL
${GLOBAL_SECTIONS}SQL
    if [ -s "$T/disk-nodes" ] || [ ! -e "$D/global/db.bin" ] || [ "$try" = 4 ]; then break; fi
    sleep 0.3
  done
}
dump() {
  from=$1 base=$2 files= total=0
  shift
  for f in "$@"; do [ -s "$from/$f" ] && files="$files $f"; done
  [ -n "$files" ] || return 0
  cd "$from" || return 0
  stat -c '%n %s %.Y' $files >"$T/stat-$base" 2>"$T/stat-$base.err" || { echo 1 >"$T/stat-$base.rc"; return 0; }
  while read -r _ size _; do total=$((total + size)); done <"$T/stat-$base"
  rm -f "$T/copy/$base" "$T/copy/$base"-*
  [ "$total" -le ${String(MAX_DUMP_BYTES)} ] || { echo 27 >"$T/stat-$base.rc"; return 0; }
  timeout -k 1 4 cp -- $files "$T/copy/" 2>"$T/stat-$base.err" || { echo 1 >"$T/stat-$base.rc"; return 0; }
  stat -c '%n %s %.Y' $files >>"$T/stat-$base" 2>/dev/null
  echo 0 >"$T/stat-$base.rc"
  query -batch -init /dev/null "$T/copy/$base" >/dev/null 2>"$T/sqlite-$base.err"
  echo $? >"$T/sqlite-$base.rc"
  : >"$T/sqlite-$base"
}
`;
