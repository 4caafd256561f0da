/** Step that waits until LXD reports that it is ready. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { SERVICE_UNIT } from '../probe/prologue.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { formatWaitSeconds } from '../call.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type AwaitReadyParams = StepParamsOf<'await-ready'>;

export const awaitReady: StepType<AwaitReadyParams> = {
  effect: 'read',
  timeoutMs: waitTimeoutMs,
  proves: 'serving',
  isReverified: true,
  earlyExitReason: 'still-behind',
  buildArguments: ({ waitS, timed }) => ({ wait: formatWaitSeconds(waitS), timed: timed === true ? 'yes' : undefined }),
  buildScript,
  buildCheck,
};

/**
 * Measures when the API first answered. That is earlier than readiness, which also waits for instances to start. A
 * starting LXD holds a request until it can answer, so the time is exact unless the very first request was answered
 * immediately (`waited=no`).
 */
const MEASURE_API_RETURN = `asked=$(date +%s%N) answered=
answers_api() {
  [ -z "$answered" ] && command -v curl >/dev/null && active_state && [ "$state" = active ] || return 0
  timeout -k 1 3 curl -q -s -f -o /dev/null -m 2 --unix-socket "$U" http://lxd/1.0 && answered=$(date +%s%N)
}
finish_timed() {
  now=$(date +%s%N) waited=yes
  [ $((\${answered:-$now} - asked)) -gt 1000000000 ] || waited=no
  finish_done answered-ms-ago=$(((now - \${answered:-$now}) / 1000000)) waited=$waited
}
`;

/**
 * The recorded API extension counts were corrected before this step. If the daemon logs "version is behind" on two more
 * starts, the correction was probably lost and the wait ends early. This is not proof: the lines may come from earlier
 * starts, and an interrupted commit may still take effect.
 */
function buildScript({ waitS, timed }: AwaitReadyParams): ScriptBody {
  const finish = timed === true ? 'answers_api\n  is_ready && finish_timed' : 'is_ready && finish_done';
  return {
    uses: ['state', 'ready'],
    body: `${timed === true ? MEASURE_API_RETURN : ''}began=$(date +%s)
end=$((began + ${formatWaitSeconds(waitS)})) rounds=0
times_behind() {
  timeout -k 1 5 journalctl -u ${SERVICE_UNIT} --since "@$began" -o cat --no-pager -q | grep -acE '^Error: .*version is behind'
}
while :; do
  ${finish}
  [ "$state" = failed ] && failed reason=unit-failed
  rounds=$((rounds + 1))
  [ $((rounds % 6)) != 0 ] || [ "$(times_behind)" -lt 2 ] || waiting reason=still-behind state=$state
  [ "$(date +%s)" -lt "$end" ] || waiting reason=not-ready state=$state
  sleep 0.5
done
`,
  };
}

function buildCheck(): ScriptBody {
  return {
    uses: ['state', 'ready'],
    body: `is_ready && finish_done
finish 0 not-done state=$state
`,
  };
}
