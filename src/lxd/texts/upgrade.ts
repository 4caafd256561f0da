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
 * `remembered` leaves what was written down before the first change: `old_store` (`ours` or `closed`), `old_channel`, `old_cohort`, and the
 * number of `old_instances`. It fails where nothing was. `store_state` leaves `open`, `offline`, or another word in `store`.
 *
 * `open_store` leaves a member that serves beside one with a higher LXD to the timer: with an open store it would refresh itself within a
 * minute, before anybody could take the other one back.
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
  done <"$notes_file"
}
store_state() {
  store=$(timeout -k 1 15 snap get system store.access 2>&1) || case $store in *'configuration option'*) store=open ;; *) return 1 ;; esac
}
stop_timer() {
  timeout -k 1 20 systemctl stop lockstep-store.timer 2>/dev/null
  case $? in 0|5) ;; *) return 1 ;; esac
}
close_store() {
  [ "$old_store" = ours ] || return 0
  stop_timer && timeout -k 1 20 ${TIMER} && timeout -k 1 30 snap set system store.access=offline && return
  timeout -k 1 30 snap unset system store.access
  return 1
}
is_split() {
  is_ready || return 1
  count_in nodes 'api_extensions < (SELECT MAX(api_extensions) FROM nodes) OR schema < (SELECT MAX(schema) FROM nodes)' && [ "$number" != 0 ]
}
open_store() {
  [ "$old_store" = ours ] || return 0
  ! is_split || return 0
  timeout -k 1 30 snap unset system store.access && stop_timer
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
  running=$(cd "$P" && grep -lsazE '^\\[lxc monitor\\] |/common/lxd/(logs|run)/[^/]{1,200}/qemu\\.pid$' $own | wc -l)
  running=$((running))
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
  left=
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
