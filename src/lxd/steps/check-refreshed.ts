/** That revision is installed, snapd is at rest, and LXD does not serve; fails otherwise. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { snapState } from '../shell/snapd.ts';
import { shortMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'check-refreshed'>;

export const checkRefreshed: Verb<Call> = {
  effect: 'read',
  timeoutMs: () => shortMs() + ANSWER_S * 1000,
  /**
   * It is asked only where the rows are above what the new release takes, and that one ends at each start until they are corrected.
   */
  proves: 'crash-looping',
  text,
  look,
};

/** A starting LXD accepts connections before it answers them. How long to wait for an answer, in s. */
const ANSWER_S = 60;

function text({ revision }: Call): Body {
  return {
    uses: ['state', 'ready'],
    body: `${snapState(revision)}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] || refused reason=revision revision=$revision
[ -z "$change" ] || refused reason=change-in-progress change=$change
end=$(($(date +%s) + ${String(ANSWER_S)}))
while ! is_not_ready; do
  is_ready && refused reason=serving
  [ "$(date +%s)" -lt "$end" ] || failed reason=no-answer
  sleep 0.2
done
finish_done revision=$revision
`,
  };
}

function look({ revision }: Call): Body {
  return {
    uses: ['state', 'ready'],
    body: `${snapState(revision)}snap_state || finish 0 unknown reason=snapd
[ "$revision" = "$wanted" ] && [ -z "$change" ] && is_not_ready && finish_done revision=$revision
finish 0 not-done revision=$revision
`,
  };
}
