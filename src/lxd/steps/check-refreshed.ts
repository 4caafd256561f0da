/** Step that verifies that the target revision is installed, snapd is idle, and LXD is not online. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { buildSnapState } from '../shell/snapd.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type CheckRefreshedParams = StepParamsOf<'check-refreshed'>;

export const checkRefreshed: StepType<CheckRefreshedParams> = {
  effect: 'read',
  timeoutMs: () => shortTimeoutMs() + RESPONSE_TIMEOUT_S * 1000,
  /**
   * The step is planned only if the recorded API extension counts are higher than the new release supports, so LXD
   * exits on every start until they are corrected.
   */
  proves: 'crash-looping',
  buildArguments: ({ revision }) => ({ revision: requireRevision(revision) }),
  buildScript,
  buildCheck,
};

/** How long the step's shell file waits for LXD to respond, in seconds. */
const RESPONSE_TIMEOUT_S = 60;

function buildScript({ revision }: CheckRefreshedParams): ScriptBody {
  return {
    uses: ['state', 'ready'],
    body: `${buildSnapState(revision)}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] || refused reason=revision revision=$revision
[ -z "$change" ] || refused reason=change-in-progress change=$change
end=$(($(date +%s) + ${String(RESPONSE_TIMEOUT_S)}))
while ! is_not_ready; do
  is_ready && refused reason=serving
  [ "$(date +%s)" -lt "$end" ] || failed reason=no-answer
  sleep 0.2
done
finish_done revision=$revision
`,
  };
}

function buildCheck({ revision }: CheckRefreshedParams): ScriptBody {
  return {
    uses: ['state', 'ready'],
    body: `${buildSnapState(revision)}snap_state || finish 0 unknown reason=snapd
[ "$revision" = "$wanted" ] && [ -z "$change" ] && is_not_ready && finish_done revision=$revision
finish 0 not-done revision=$revision
`,
  };
}
