/** Step that stops an online LXD with SIGTERM, without stopping its instances. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { STOPPED_AND_DEACTIVATED_CHECK } from '../shell/stopped-check.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { formatWaitSeconds } from '../call.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type StopServingParams = StepParamsOf<'stop-serving'>;

export const stopServing: StepType<StopServingParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  proves: 'stopped',
  buildArguments: ({ waitS }) => ({ wait: formatWaitSeconds(waitS) }),
  buildScript,
  buildCheck,
};

/**
 * The script may be sent again while the daemon is shutting down. It writes the daemon's PID to a `terminated` file,
 * which tells the second attempt that SIGTERM was already sent.
 */
function buildScript({ waitS }: StopServingParams): ScriptBody {
  return {
    uses: ['processes', 'state', 'ready', 'units'],
    body: `sent="$C/lockstep/terminated"
active_state || failed reason=systemctl
case $state in
  inactive|failed)
    no_daemon || refused reason=orphan-daemon
    stop_activation || failed reason=sockets
    rm -f "$sent"
    already ;;
esac
before=$(lxcfs_pid)
daemon_pid || refused reason=pid state=$state
serving=$pid
if [ "$(first_line "$sent")" != "$serving" ]; then
  [ "$state" = active ] && ask_ready || refused reason=not-ready state=$state
  stop_activation || failed reason=sockets
  is_ready && daemon_pid && [ "$pid" = "$serving" ] || refused reason=not-ready-any-more
  mkdir -p "$C/lockstep" && echo "$serving" >"$sent" || failed reason=mark
  signal TERM "$serving" || failed reason=signal
fi
end=$(($(date +%s) + ${formatWaitSeconds(waitS)}))
while :; do
  active_state || state=unknown
  [ "$state" = failed ] && failed reason=unit-failed
  [ "$state" = inactive ] && [ "$(first_line "$C/state")" = shutdown ] && [ ! -e "$P/$serving" ] && break
  [ "$(date +%s)" -lt "$end" ] || waiting reason=still-ending pid=$serving state=$state
  sleep 0.3
done
rm -f "$sent"
after=$(lxcfs_pid)
[ "$before" = none ] || [ "$after" != none ] || failed reason=lxcfs before=$before after=$after
finish_done pid=$serving lxcfs=$after
`,
  };
}

function buildCheck(): ScriptBody {
  return STOPPED_AND_DEACTIVATED_CHECK;
}
