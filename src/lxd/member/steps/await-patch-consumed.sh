# Waits until LXD has consumed patch.global.sql. A missing file does not prove that the patch was applied.
. lib/daemon.sh

define_await_patch_consumed() {
  describe database read
  required wait is_wait_seconds; wait_s=$value
}

# An online LXD never reads the patch file, so the wait also ends when LXD is ready. That happens if another member's
# patch file has already corrected the nodes table. A later step removes the unread file.
run_await_patch_consumed() {
  [ -d "$DATABASE_DIR" ] && [ -x "$DATABASE_DIR" ] || failed reason=no-database
  deadline=$(($(date +%s) + wait_s)) rounds=0
  while [ -e "$DATABASE_DIR/patch.global.sql" ]; do
    rounds=$((rounds + 1))
    [ $((rounds % 3)) = 0 ] && is_ready && [ -e "$DATABASE_DIR/patch.global.sql" ] && finish_done file=unread
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=still-there
    sleep 0.1
  done
  finish_done
}

check_await_patch_consumed() {
  [ -d "$DATABASE_DIR" ] && [ -x "$DATABASE_DIR" ] || cannot_tell reason=no-database
  if [ -e "$DATABASE_DIR/patch.global.sql" ]; then not_done; fi
  finish_done
}
