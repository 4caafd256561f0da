# What is staged for an upgrade, and what an upgrade has yet to restore. If there is nothing, this costs only three file
# tests. Staging writes the file `staged` last and atomically, so the other files are ignored until it exists.
. lib/upgrade-paths.sh
. probe/frame.sh

collect_staged() {
  if [ -f "$UNIT_DIR/$STORE_TIMER" ]; then
    capture_part store-timer 2 head -c 4096 "$UNIT_DIR/$STORE_TIMER"
    capture_part store-timer-state 2 systemctl is-active "$STORE_TIMER"
  fi
  # Only the file's existence is reported, not the cohort key in it.
  if [ -f "$COHORT_FILE" ]; then capture_part cohort-due 2 head -c 0 "$COHORT_FILE"; fi
  [ -f "$STAGING_DIR/staged" ] || return 0
  capture_part staged 2 head -c 4096 "$STAGING_DIR/staged"
  capture_part certificate 2 head -c 65536 "$DATA_DIR/cluster.crt"
}

# Sets $staged_revision, and $staged_binary to its lxd binary. Fails if nothing is staged.
find_staged_binary() {
  staged_revision=
  [ -f "$STAGING_DIR/staged" ] || return 1
  IFS= read -r staged_revision <"$STAGING_DIR/staged"
  staged_revision=${staged_revision#revision=}
  is_snap || staged_revision=1
  case $staged_revision in '' | *[!0-9x]*) return 1 ;; esac
  for staged_binary in "$STAGING_DIR/read/sbin/lxd" "$STAGING_DIR/read/bin/lxd"; do
    [ -f "$staged_binary" ] && return 0
  done
  return 1
}
