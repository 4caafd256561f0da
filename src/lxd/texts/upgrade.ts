/**
 * What the verbs of an upgrade share: the folder of the staged files, what the member was like before, and the store, which is closed so that
 * LXD's own refresh fails at once while the others are ahead. Somebody else's closed store stays closed.
 */
import { UPGRADE_FOLDER } from '../script/staged.ts';

/** Ample for a run; then the member opens the store by itself, whatever has become of Lockstep. In s. */
const STORE_S = 1800;
/** With it the unit is gone after a failure too, so that the next one can have its name. */
const TIMER = `systemd-run --unit=lockstep-store --collect --quiet --on-active=${String(STORE_S)} snap unset system store.access`;

/**
 * Goes before the text of `tidy-upgrade` if only some members have the new LXD. A member cannot see that itself: the rows are still equal
 * for a while after an installation, until the new LXD has written its own.
 */
export const KEEP_STORE_CLOSED = 'export LOCKSTEP_KEEP_STORE_CLOSED=yes\n';

/**
 * `remembered` leaves what was written down before the first change: `old_store` (`ours` or `closed`), `old_channel`, `old_cohort`, and the
 * number of `old_instances`. It fails where nothing was. `store_state` leaves `open`, `offline`, or another word in `store`.
 *
 * `open_store` opens the store only on proof that this member will not refresh itself, which LXD does within a minute if another member
 * is ahead. Otherwise the store stays closed, its timer starts again, and `store_note` says so.
 */
export const UPGRADE = `G="${UPGRADE_FOLDER}" notes_file="$G/prepared" staged_file="$G/lxd_$wanted.snap"
remembered() {
  old_store=ours old_channel= old_cohort=no old_instances=
  [ -f "$notes_file" ] || return 1
  while IFS='=' read -r key value; do
    case $key in
      store) old_store=$value ;;
      channel) old_channel=$value ;;
      cohort) old_cohort=$value ;;
      instances) old_instances=$value ;;
    esac
  done <"$notes_file" || failed reason=notes
}
store_state() {
  store=$(timeout -k 1 15 snap get system store.access 2>&1) || case $store in *'configuration option'*) store=open ;; *) return 1 ;; esac
}
stop_timer() {
  timeout -k 1 20 systemctl stop lockstep-store.timer 2>/dev/null
  case $? in 0|5) ;; *) return 1 ;; esac
}
restart_timer() { stop_timer && timeout -k 1 20 ${TIMER}; }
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
    timeout -k 1 30 snap unset system store.access && stop_timer
  elif ! store_state || [ "$store" = offline ]; then
    store_note=store=closed
    restart_timer
  fi
}
`;

/** `follows` leaves the `channel` of the snap. A long one is cut by snapd and ends in `…`. */
export const FOLLOWS = `follows() {
  channel=
  table=$(timeout -k 1 15 snap list lxd) || return 1
  while read -r name _ _ tracking _; do [ "$name" = lxd ] && channel=$tracking; done <<TABLE
$table
TABLE
  [ -n "$channel" ]
}
`;

/** `count_instances` leaves how many are `running`: those of this host, not of an LXD in a container. */
export const COUNT_INSTANCES = `count_instances() {
  own_processes
  found=$(cd "$P" || exit 3; grep -lsazE '^\\[lxc monitor\\] |/common/lxd/(logs|run)/[^/]{1,200}/qemu\\.pid$' $own)
  [ $? -le 2 ] || failed reason=processes
  running=0
  for _ in $found; do running=$((running + 1)); done
}
`;

/**
 * `answers`: LXD is there and says whether it is ready; one that waits for the others is alive. Without curl the process must do. Leaves its
 * `pid`, which a daemon that fails at each start does not keep.
 */
export const ANSWERS = `answers() {
  active_state && [ "$state" = active ] && daemon_pid || return 1
  command -v curl >/dev/null || return 0
  case $(timeout -k 1 5 curl -q -s -o /dev/null -m 4 -w '%{http_code}' --unix-socket "$U" http://lxd/internal/ready) in
    200|503) return 0 ;;
  esac
  return 1
}
`;

/**
 * `tidy_up SECONDS` puts back what was written down, the store first. snapd takes no switch while its change is under way, and one on a member
 * that does not become ready can't end: then the cohort, which the installation has ended, is `left` as it is.
 */
export const TIDY_UP = `tidy_up() {
  left= store_note=
  if remembered; then
    open_store || failed reason=store
    end=$(($(date +%s) + $1))
    while :; do
      snap_state && follows || failed reason=snapd
      [ -n "$change" ] || break
      is_ready || { left=" left=cohort"; break; }
      [ "$(date +%s)" -lt "$end" ] || waiting reason=change-in-progress change=$change
      sleep 1
    done
    if [ -z "$change" ]; then
      if [ "$revision" != "$wanted" ] && [ "$channel" != "$old_channel" ]; then
        case $old_channel in ''|-|*…|*..) ;; *) timeout -k 1 60 snap switch lxd --channel="$old_channel" || failed reason=snap-switch ;; esac
      fi
      case "$old_cohort,$notes," in
        yes,*in-cohort,*|no,*) ;;
        *) timeout -k 1 60 snap switch lxd --cohort=+ || failed reason=snap-switch ;;
      esac
    fi
  fi
}
`;
