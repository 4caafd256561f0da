# Blocks snap store access during an upgrade, so that LXD's automatic self-refresh fails immediately while other members
# are newer. A timer lifts the block if Lockstep stops restarting it. Its unit file marks the block as Lockstep's, also
# while the timer is stopped. The timer is never enabled: a host that was off cannot know whether the run was paused or
# aborted in the meantime, so it keeps the block.
. lib/upgrade-paths.sh

STORE_SERVICE=lockstep-store.service
# After this time without a restart of the timer, Lockstep counts as gone.
STORE_BLOCK_TTL_S=1800

# Sets $store_access to `open`, `offline` or another value of snapd's store.access. Fails if snapd does not answer.
read_store_access() {
  store_access=$(timeout -k 1 15 snap get system store.access 2>&1) && return 0
  case $store_access in *'configuration option'*) store_access=open ;; *) return 1 ;; esac
}

# Requires load_saved_settings. Access that was already blocked before the run is left alone and gets no timer.
block_store_access() {
  [ "$saved_store" = ours ] || return 0
  restart_store_timer && timeout -k 1 30 snap set system store.access=offline
}

# Exit code 5 means that the unit does not exist.
stop_store_units() {
  for store_unit in "$STORE_TIMER" "$STORE_SERVICE"; do
    timeout -k 1 20 systemctl stop "$store_unit" 2>/dev/null
    case $? in 0 | 5) ;; *) return 1 ;; esac
  done
}

# write_unit_file NAME LINE...: replaces the file atomically.
write_unit_file() {
  unit_file="$UNIT_DIR/$1"
  shift
  printf '%s\n' "$@" >"$unit_file.new" &&
    chmod 0644 "$unit_file.new" &&
    sync "$unit_file.new" &&
    mv -f "$unit_file.new" "$unit_file"
}

# The service unblocks access and then removes both units.
write_store_service() {
  unit_command="snap unset system store.access && systemctl stop $STORE_TIMER"
  unit_command="$unit_command && rm -f '$UNIT_DIR/$STORE_TIMER' '$UNIT_DIR/$STORE_SERVICE' && systemctl daemon-reload"
  write_unit_file "$STORE_SERVICE" \
    '[Unit]' 'Description=Reopen the snap store after a Lockstep upgrade' 'After=snapd.service' \
    '[Service]' "ExecStart=/bin/sh -c \"$unit_command\"" 'Restart=on-failure' 'RestartSec=30'
}

# write_store_timer DEADLINE: OnActiveSec handles a clock that was set back.
write_store_timer() {
  write_unit_file "$STORE_TIMER" \
    '[Unit]' 'Description=Deadline for the snap store that Lockstep closed' \
    '[Timer]' "OnCalendar=$1" "OnActiveSec=$STORE_BLOCK_TTL_S" 'AccuracySec=1'
}

restart_store_timer() {
  store_deadline=$(date -u -d "@$(($(date +%s) + STORE_BLOCK_TTL_S))" '+%Y-%m-%d %H:%M:%S UTC') || return 1
  stop_store_units &&
    mkdir -p "$UNIT_DIR" &&
    write_store_service &&
    write_store_timer "$store_deadline" &&
    timeout -k 1 60 systemctl daemon-reload &&
    timeout -k 1 20 systemctl start "$STORE_TIMER" &&
    sync -f "$UNIT_DIR"
}

remove_store_timer() {
  stop_store_units || return 1
  [ -e "$UNIT_DIR/$STORE_TIMER" ] || return 0
  rm -f "$UNIT_DIR/$STORE_TIMER" "$UNIT_DIR/$STORE_SERVICE" && timeout -k 1 60 systemctl daemon-reload
}
