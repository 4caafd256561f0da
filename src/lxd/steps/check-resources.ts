/** Step that verifies that storage pools and networks came up after an upgrade. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { type ScriptBody, encodeTarget } from '../shell/build.ts';
import { FIND_UNAVAILABLE, UPGRADE_SETUP } from '../shell/upgrade.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { encodeMemberName } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type CheckResourcesParams = StepParamsOf<'check-resources'>;

export const checkResources: StepType<CheckResourcesParams> = {
  effect: 'read',
  timeoutMs: (params) => waitTimeoutMs(params) + LAST_ROUND_MS,
  buildArguments: ({ member, waitS }) => ({ member: encodeMemberName(member), wait: formatWaitSeconds(waitS) }),
  buildScript,
  buildCheck,
};

/** Extra time for a round of API requests that starts just before the step's wait ends. */
const LAST_ROUND_MS = 60_000;

function buildScript({ member, waitS }: CheckResourcesParams): ScriptBody {
  return {
    uses: ['state', 'ready'],
    body: `wanted=
${UPGRADE_SETUP}${FIND_UNAVAILABLE}remembered
end=$(($(date +%s) + ${formatWaitSeconds(waitS)}))
while :; do
  why=no-answer
  if is_ready && find_unavailable ${encodeTarget(member)}; then
    new=
    for one in $(printf '%s' "$unavailable" | tr , ' '); do
      case $old_unavailable in *,"$one",*) ;; *) new="$new,$one" ;; esac
    done
    [ -n "$new" ] || finish_done
    why="unavailable resources=$(printf %.200s "\${new#,}")"
  fi
  [ "$(date +%s)" -lt "$end" ] || failed reason=$why
  sleep 2
done
`,
  };
}

/** The step changes nothing, so a lost result is reported as `not-done` and the step is sent again. */
function buildCheck(): ScriptBody {
  return { uses: [], body: 'finish 0 not-done\n' };
}
