/** Step that verifies that the new LXD stays up and the instances are still running. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { buildSnapState } from '../shell/snapd.ts';
import { CHECK_RESPONDING, COUNT_INSTANCES, UPGRADE_SETUP } from '../shell/upgrade.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type CheckUpgradedParams = StepParamsOf<'check-upgraded'>;

export const checkUpgraded: StepType<CheckUpgradedParams> = {
  effect: 'read',
  timeoutMs: (params) => waitTimeoutMs(params) + SNAPD_TIMEOUT_MS,
  buildArguments: ({ revision, waitS }) => ({ revision: requireRevision(revision), wait: formatWaitSeconds(waitS) }),
  buildScript,
  buildCheck,
};

const SNAPD_TIMEOUT_MS = 30_000;
/**
 * How long the same LXD process must keep responding, in seconds. A crash-looping daemon gets a new PID sooner than
 * that.
 */
const MIN_STABLE_S = 6;

function buildScript({ revision, waitS }: CheckUpgradedParams): ScriptBody {
  return {
    uses: ['processes', 'state'],
    body: `${buildSnapState(revision)}${UPGRADE_SETUP}${COUNT_INSTANCES}${CHECK_RESPONDING}end=$(($(date +%s) + ${formatWaitSeconds(waitS)})) first= since=0
while :; do
  now=$(date +%s)
  if ! answers; then first=
  elif [ "$pid" != "$first" ]; then first=$pid since=$now
  elif [ $((now - since)) -ge ${String(MIN_STABLE_S)} ]; then break
  fi
  [ "$now" -lt "$end" ] || failed reason=not-steady state=$state
  sleep 1
done
snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] || failed reason=revision revision=$revision
remembered || refused reason=not-prepared
count_instances
[ "$running" -ge "\${old_instances:-0}" ] || failed reason=instances before=$old_instances now=$running
finish_done revision=$revision instances=$running
`,
  };
}

/** The step changes nothing, so a lost result is reported as `not-done` and the step is sent again. */
function buildCheck(): ScriptBody {
  return { uses: [], body: 'finish 0 not-done\n' };
}
