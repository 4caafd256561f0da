/**
 * Stopping an LXD that is not ready, without its instances. It ignores SIGTERM until it is aligned and then shuts down, so it is ended
 * with SIGKILL, after the unit and behind the word `crashed` in LXD's state file, which keeps the snap's stop script from ending LXCFS
 * under running containers. Activation is stopped first, as for one that serves.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { UNIT } from '../probe/prologue.ts';
import { STOPPED_FOR_GOOD_LOOK } from '../shell/stopped.ts';
import { shortMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'stop-not-ready'>;

export const stopNotReady: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: (call, member) => (member.phase === 'stopped' ? shortMs() : KILL_MS),
  proves: 'stopped',
  text,
  look,
};

const KILL_MS = 120_000;
/** A starting daemon accepts requests and lets them hang. One that does so after this many seconds may be serving under load. */
const YOUNG_S = 30;

/**
 * The daemon stands still (SIGSTOP) from before the word is written until the unit is down, and only then it is killed. One that ends
 * earlier, by itself or by our hand, has its start script write that file anew: for a moment it is empty, and a stop script that reads
 * it then takes the stop for the host's shutdown. The script is believed to have read the word when `systemctl stop` comes back, or
 * when systemd has gone on to signals, as it does where the daemon belongs to the unit's control group. The word in the file of a
 * daemon that lives is ours, from a sending that was cut off; so is a daemon that still stands with its unit down, if its pid was
 * noted. Any other daemon is killed only if it has just started, says that it is not ready, or refuses the connection.
 */
function text(): Body {
  return {
    uses: ['processes', 'state', 'ready', 'units'],
    body: `standing="$C/lockstep/standing"
gone() { signal KILL "$1"; tries=250; while [ -e "$P/$1" ] && [ "$tries" -gt 0 ]; do tries=$((tries - 1)); sleep 0.02; done; }
active_state || failed reason=systemctl
case $state in
  inactive|failed)
    if ! no_daemon; then
      noted=$(first_line "$standing")
      [ "$left" = "$noted " ] && ! ask_ready || refused reason=orphan-daemon
      stop_activation || failed reason=sockets
      gone "$noted"
      no_daemon || failed reason=process
      rm -f "$standing"
      finish_done killed=1 state=$state lxcfs=$(lxcfs_pid)
    fi
    stop_activation || failed reason=sockets
    already state=$state ;;
esac
grep -q crashed "$S/current/commands/daemon.stop" || refused reason=stop-script
[ "$state" = active ] && ask_ready && refused reason=serving
before=$(lxcfs_pid)
stop_activation || failed reason=sockets
mkdir -p "$C/lockstep" || failed reason=folder
end=$(($(date +%s) + 90)) killed=0 target=
may_end() { case $(first_line "$C/state") in ''|crashed) ;; *) return 1 ;; esac; }
is_young() { born=$(stat -c %Y "$C/lxd.pid") && [ $(($(date +%s) - born)) -lt ${String(YOUNG_S)} ]; }
go_on() { [ -z "$target" ] || signal CONT "$target"; }
trap 'go_on; exit 1' HUP INT TERM
has_read() {
  timeout -k 1 10 systemctl stop ${UNIT}
  case $? in 0) state=inactive; return 0 ;; 124|125|137) ;; *) return 1 ;; esac
  case $(timeout -k 1 5 systemctl show ${UNIT} --property=SubState) in
    SubState=stop) [ "$(date +%s)" -lt "$end" ] && has_read ;;
    SubState=stop-*|SubState=final-*|SubState=dead|SubState=failed) return 0 ;;
    *) return 1 ;;
  esac
}
while :; do
  case $state in inactive|failed) break ;; esac
  if daemon_pid && may_end; then
    asked=$pid
    ask_ready
    ready=$?
    [ "$ready" != 0 ] || refused reason=became-ready killed=$killed
    if [ "$ready" != 1 ] && [ "$asked" != "$(first_line "$standing")" ] && ! is_young; then
      sleep 0.1
    elif daemon_pid && may_end && echo "$pid" >"$standing" && signal STOP "$pid" 2>/dev/null; then
      target=$pid
      if daemon_pid && [ "$pid" = "$target" ] && may_end; then
        echo crashed >"$C/state" || { go_on; failed reason=state-file; }
        has_read || { go_on; failed reason=systemctl-stop; }
        gone "$target" && killed=$((killed + 1)) && target=
        [ "$state" = inactive ] && break
      else
        go_on
      fi
      target=
    fi
  else
    sleep 0.1
  fi
  active_state || state=unknown
  [ "$(date +%s)" -lt "$end" ] || waiting reason=still-active state=$state killed=$killed
done
no_daemon || failed reason=process
rm -f "$standing"
after=$(lxcfs_pid)
[ "$before" = none ] || [ "$after" != none ] || failed reason=lxcfs before=$before after=$after
finish_done killed=$killed state=$state lxcfs=$after
`,
  };
}

function look(): Body {
  return STOPPED_FOR_GOOD_LOOK;
}
