/** Waiting until LXD says that it is ready. */
import type { CallOf } from '../../domain/plan/verb.ts';
import { UNIT } from '../script/prologue.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../texts/build.ts';
import type { Verb } from '../verb.ts';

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
 * The rows were corrected before this step. A daemon that is behind at two more starts suggests that the correction was lost, so the
 * wait ends early. That is no proof: the lines may be of earlier starts, and a commit that was cut off may still take effect.
 */
function text({ waitS }: Call): Body {
  return {
    uses: ['state', 'ready'],
    body: `began=$(date +%s)
end=$((began + ${waitText(waitS)})) rounds=0
times_behind() {
  timeout -k 1 5 journalctl -u ${UNIT} --since "@$began" -o cat --no-pager -q | grep -acE '^Error: .*version is behind'
}
while :; do
  is_ready && finish_done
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
