/** Waiting until LXD says that it is ready. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { UNIT } from '../probe/prologue.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'await-ready'>;

export const awaitReady: Verb<Call> = {
  effect: 'read',
  timeoutMs: waitedMs,
  proves: 'serving',
  isAskedAgain: true,
  endsEarly: 'still-behind',
  text,
  look,
};

/**
 * The API answers before LXD is ready, which also waits for instances to start. A starting LXD holds the request until it can answer, so
 * the time is exact unless it answered the very first one (`waited=no`).
 */
const TIMED = `asked=$(date +%s%N) answered=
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
 * The rows were corrected before this step. A daemon that is behind at two more starts suggests that the correction was lost, so the
 * wait ends early. That is no proof: the lines may be of earlier starts, and a commit that was cut off may still take effect.
 */
function text({ waitS, timed }: Call): Body {
  const finish = timed === true ? 'answers_api\n  is_ready && finish_timed' : 'is_ready && finish_done';
  return {
    uses: ['state', 'ready'],
    body: `${timed === true ? TIMED : ''}began=$(date +%s)
end=$((began + ${waitText(waitS)})) rounds=0
times_behind() {
  timeout -k 1 5 journalctl -u ${UNIT} --since "@$began" -o cat --no-pager -q | grep -acE '^Error: .*version is behind'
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

function look(): Body {
  return {
    uses: ['state', 'ready'],
    body: `is_ready && finish_done
finish 0 not-done state=$state
`,
  };
}
