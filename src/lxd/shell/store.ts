/**
 * Closing the snap store during an upgrade, so that LXD's own refresh fails at once while other members are ahead. The setting survives a
 * reboot, so the timer that reverts it is a unit on disk. It removes itself after it has run.
 */
import { STORE_TIMER, UNIT_FOLDER } from '../probe/staged.ts';

/** Ample for a run; then the member opens the store by itself, whatever has become of Lockstep. In s. */
const STORE_S = 1800;

/**
 * Goes before the text of `tidy-upgrade` if only some members have the new LXD. A member cannot see that itself: the rows are still equal
 * for a while after an installation, until the new LXD has written its own.
 */
export const KEEP_STORE_CLOSED = 'export LOCKSTEP_KEEP_STORE_CLOSED=yes\n';

/** `Persistent` catches up on a deadline that passed while the host was off. `OnActiveSec` covers a clock that was set back. */
const TIMER = `timer=${STORE_TIMER} units="${UNIT_FOLDER}" opener=lockstep-store.service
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
  deadline=$(date -u -d "@$(($(date +%s) + ${String(STORE_S)}))" '+%Y-%m-%d %H:%M:%S UTC') || return 1
  cleanup="systemctl disable $timer && systemctl stop $timer && rm -f '$units/$timer' '$units/$opener' && systemctl daemon-reload"
  stop_unit $timer && stop_unit $opener && mkdir -p "$units" &&
    write_unit $opener '[Unit]' 'Description=Reopen the snap store after a Lockstep upgrade' 'After=snapd.service' '[Service]' \\
      "ExecStart=/bin/sh -c \\"snap unset system store.access && $cleanup\\"" 'Restart=on-failure' 'RestartSec=30' &&
    write_unit $timer '[Unit]' 'Description=Deadline for the snap store that Lockstep closed' '[Timer]' "OnCalendar=$deadline" \\
      'Persistent=true' 'OnActiveSec=${String(STORE_S)}' 'AccuracySec=1' '[Install]' 'WantedBy=timers.target' &&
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
 * `store_state` leaves `open`, `offline`, or another word in `store`. A store that somebody else closed (`old_store`) stays closed.
 *
 * `open_store` opens the store only on proof that this member will not refresh itself, which LXD does within a minute if another member
 * is ahead. Otherwise the store stays closed, its timer starts again, and `store_note` says so.
 */
export const STORE = `${TIMER}store_state() {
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
