/** Step that stops an LXD that is not ready with SIGKILL, without stopping its instances. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { SERVICE_UNIT } from '../probe/prologue.ts';
import { STOPPED_AND_DEACTIVATED_CHECK } from '../shell/stopped-check.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type StopNotReadyParams = StepParamsOf<'stop-not-ready'>;

export const stopNotReady: StepType<StopNotReadyParams> = {
  effect: 'idempotent',
  timeoutMs: (params, member) => (member.phase === 'stopped' ? shortTimeoutMs() : KILL_TIMEOUT_MS),
  proves: 'stopped',
  buildArguments: () => ({}),
  buildScript,
  buildCheck,
};

const KILL_TIMEOUT_MS = 120_000;
/**
 * A starting daemon accepts requests and lets them hang. A daemon that still does so after this many seconds may be
 * online but overloaded.
 */
const STARTUP_WINDOW_S = 30;

/**
 * The daemon is frozen with SIGSTOP before `crashed` is written to the snap's state file, and is killed only after the
 * unit is down. If it exited earlier, its start script would rewrite the state file, and a stop script that read the
 * briefly empty file would assume a host shutdown. The stop script is assumed to have read the state once `systemctl
 * stop` returns, or once systemd has moved on to signals, which happens if the daemon is in the unit's control group.
 *
 * An interrupted attempt of this step can leave two situations: `crashed` in the state file of a live daemon, and a
 * frozen daemon with a recorded PID whose unit is down. Any other daemon is killed only if it has just started, reports
 * that it is not ready, or refuses the connection.
 */
function buildScript(): ScriptBody {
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
is_young() { born=$(stat -c %Y "$C/lxd.pid") && [ $(($(date +%s) - born)) -lt ${String(STARTUP_WINDOW_S)} ]; }
go_on() { [ -z "$target" ] || signal CONT "$target"; }
trap 'go_on; exit 1' HUP INT TERM
has_read() {
  timeout -k 1 10 systemctl stop ${SERVICE_UNIT}
  case $? in 0) state=inactive; return 0 ;; 124|125|137) ;; *) return 1 ;; esac
  case $(timeout -k 1 5 systemctl show ${SERVICE_UNIT} --property=SubState) in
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

function buildCheck(): ScriptBody {
  return STOPPED_AND_DEACTIVATED_CHECK;
}
