/** Step that ends a snapd change that is stuck because LXD waits for other members. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { buildSnapState } from '../shell/snapd.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type EndChangeParams = StepParamsOf<'end-change'>;

export const endChange: StepType<EndChangeParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  buildArguments: ({ revision, waitS }) => {
    requireRevision(revision);
    return { wait: formatWaitSeconds(waitS) };
  },
  buildScript,
  buildCheck,
};

const ACTIVATION_UNIT = 'snap.lxd.activate.service';
/** A daemon that handles SIGTERM exits within this many seconds. */
const SIGTERM_GRACE_S = 10;

/**
 * The script stops the snap's activation service only once, because snapd starts it again after reverting to the
 * previous revision.
 */
function buildScript({ revision, waitS }: EndChangeParams): ScriptBody {
  return {
    uses: ['processes', 'state', 'ready', 'units'],
    body: `${buildSnapState(revision)}snap_state || failed reason=snapd
[ -z "$change" ] && already revision=$revision
end=$(($(date +%s) + ${formatWaitSeconds(waitS)})) stopped= deaf= since=
end_deaf() {
  active_state && [ "$state" = deactivating ] || { since=; return; }
  now=$(date +%s)
  [ -n "$since" ] || since=$now
  [ $((now - since)) -ge ${String(SIGTERM_GRACE_S)} ] || return
  daemon_pid && [ "$pid" = "$deaf" ] || { deaf=; return; }
  answers_not_ready && signal KILL "$pid" && deaf=
}
while :; do
  [ -z "$deaf" ] || end_deaf
  if [ -z "$stopped" ]; then
    [ -n "$deaf" ] || { daemon_pid && answers_not_ready && deaf=$pid; }
    case $(timeout -k 1 5 systemctl show ${ACTIVATION_UNIT} --property=ActiveState) in
      ActiveState=activating) timeout -k 1 30 systemctl stop ${ACTIVATION_UNIT} || failed reason=systemctl-stop; stopped=yes ;;
    esac
  fi
  snap_state && [ -z "$change" ] && finish_done revision=$revision
  [ "$(date +%s)" -lt "$end" ] || waiting reason=change-in-progress change=$change
  sleep 1
done
`,
  };
}

function buildCheck({ revision }: EndChangeParams): ScriptBody {
  return {
    uses: [],
    body: `${buildSnapState(revision)}snap_state || finish 0 unknown reason=snapd
[ -z "$change" ] && finish_done revision=$revision
finish 0 not-done change=$change
`,
  };
}
