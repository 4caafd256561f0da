/** Step that starts LXD and its sockets, on all members in parallel. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { SERVICE_UNIT } from '../probe/prologue.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type StartParams = StepParamsOf<'start'>;

export const start: StepType<StartParams> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  startsDaemon: true,
  trustsEarlyCheck: true,
  buildArguments: () => ({}),
  buildScript,
  buildCheck,
};

/**
 * The script does not wait for readiness, because a starting member may wait for the others. It requests the start
 * immediately, because stopped instances stay down until then. If the unit has failed, for example at systemd's start
 * limit, the script resets it and starts it once more.
 */
function buildScript(): ScriptBody {
  return {
    uses: ['state', 'units'],
    body: `start_all || failed reason=systemctl-start
end=$(($(date +%s) + 15)) again=yes
while :; do
  active_state || state=unknown
  case $state in active|activating|reloading) finish_done state=$state ;; esac
  if [ "$state" = failed ] && [ "$again" = yes ]; then
    again=no
    timeout -k 1 5 systemctl reset-failed ${SERVICE_UNIT}
    start_all || failed reason=systemctl-start
    continue
  fi
  [ "$(date +%s)" -lt "$end" ] || failed reason=not-started state=$state
  sleep 0.2
done
`,
  };
}

function buildCheck(): ScriptBody {
  return {
    uses: ['state'],
    body: `active_state || finish 0 unknown reason=systemctl
case $state in active|activating|reloading) finish_done state=$state ;; esac
finish 0 not-done state=$state
`,
  };
}
