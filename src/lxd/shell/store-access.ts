/**
 * Blocks snap store access during an upgrade, so that LXD's automatic self-refresh fails immediately while other
 * members are newer. The setting survives a reboot, so the timer that reverts it is a unit file on disk. The timer
 * removes itself after it fires.
 */
import { STORE_TIMER, SYSTEMD_UNIT_DIR } from '../probe/staged.ts';

/**
 * After this many seconds, which is ample for a run, the member unblocks snap store access by itself, even if Lockstep
 * is gone.
 */
const STORE_BLOCK_TTL_S = 1800;

/**
 * Prepended to the `tidy-upgrade` script if only some members have the new LXD. A member cannot detect this itself,
 * because the rows in the nodes table stay equal after an installation until the new LXD updates its own row.
 */
export const KEEP_STORE_BLOCKED = 'export LOCKSTEP_KEEP_STORE_CLOSED=yes\n';

/**
 * Functions that manage the systemd timer that unblocks snap store access. `Persistent` handles a deadline that passed
 * while the host was off, and `OnActiveSec` handles a clock that was set back.
 */
const TIMER_FUNCTIONS = `timer=${STORE_TIMER} units="${SYSTEMD_UNIT_DIR}" opener=lockstep-store.service
stop_unit() {
  timeout -k 1 20 systemctl stop "$1" 2>/dev/null
  case $? in 0|5) ;; *) return 1 ;; esac
}
write_unit() {
  unit="$units/$1"
  shift
  printf '%s\\n' "$@" >"$unit.new" && chmod 0644 "$unit.new" && sync "$unit.new" && mv -f "$unit.new" "$unit"
}
restart_timer() {
  deadline=$(date -u -d "@$(($(date +%s) + ${String(STORE_BLOCK_TTL_S)}))" '+%Y-%m-%d %H:%M:%S UTC') || return 1
  cleanup="systemctl disable $timer && systemctl stop $timer && rm -f '$units/$timer' '$units/$opener' && systemctl daemon-reload"
  stop_unit $timer && stop_unit $opener && mkdir -p "$units" &&
    write_unit $opener '[Unit]' 'Description=Reopen the snap store after a Lockstep upgrade' 'After=snapd.service' '[Service]' \\
      "ExecStart=/bin/sh -c \\"snap unset system store.access && $cleanup\\"" 'Restart=on-failure' 'RestartSec=30' &&
    write_unit $timer '[Unit]' 'Description=Deadline for the snap store that Lockstep closed' '[Timer]' "OnCalendar=$deadline" \\
      'Persistent=true' 'OnActiveSec=${String(STORE_BLOCK_TTL_S)}' 'AccuracySec=1' '[Install]' 'WantedBy=timers.target' &&
    timeout -k 1 60 systemctl enable --quiet $timer && timeout -k 1 20 systemctl start $timer && sync -f "$units"
}
remove_timer() {
  stop_unit $timer && stop_unit $opener || return 1
  [ -e "$units/$timer" ] || return 0
  timeout -k 1 20 systemctl disable --quiet --no-reload $timer && rm -f "$units/$timer" "$units/$opener" &&
    timeout -k 1 60 systemctl daemon-reload
}
`;

/**
 * `store_state` sets `$store` to `open`, `offline` or another value of snapd's `store.access`. If snap store access was
 * already blocked before the run (`$old_store`), it stays blocked.
 *
 * `open_store` unblocks access only if it can verify that no other member is newer, because LXD would otherwise refresh
 * itself within a minute. If it cannot, access stays blocked, the timer that unblocks it later is restarted, and
 * `$store_note` reports this.
 */
export const STORE_ACCESS = `${TIMER_FUNCTIONS}store_state() {
  store=$(timeout -k 1 15 snap get system store.access 2>&1) || case $store in *'configuration option'*) store=open ;; *) return 1 ;; esac
}
close_store() {
  [ "$old_store" = ours ] || return 0
  restart_timer && timeout -k 1 30 snap set system store.access=offline
}
rows_agree() {
  for _ in 1 2 3; do
    if is_ready && count_in nodes 'api_extensions < (SELECT MAX(api_extensions) FROM nodes) OR schema < (SELECT MAX(schema) FROM nodes)'; then
      [ "$number" = 0 ]
      return
    fi
    sleep 1
  done
  return 1
}
open_store() {
  [ "$old_store" = ours ] || return 0
  if [ -z "\${LOCKSTEP_KEEP_STORE_CLOSED:-}" ] && rows_agree; then
    timeout -k 1 30 snap unset system store.access && remove_timer
  elif ! store_state || [ "$store" = offline ]; then
    store_note=store=closed
    restart_timer
  fi
}
`;
