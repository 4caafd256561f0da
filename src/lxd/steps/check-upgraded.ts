/**
 * The new LXD stays up, and the instances were left alone. Checked before the next member stops: that one still serves, and the quorum
 * needs this member's vote by then.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { snapState } from '../shell/snapd.ts';
import { ANSWERS, COUNT_INSTANCES, UPGRADE } from '../shell/upgrade.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'check-upgraded'>;

export const checkUpgraded: Verb<Call> = {
  effect: 'read',
  timeoutMs: (call) => waitedMs(call) + SNAPD_MS,
  text,
  look,
};

const SNAPD_MS = 30_000;
/** So long one process has to answer, in s: a daemon that can't start is back with another pid before. */
const STEADY_S = 6;

function text({ revision, waitS }: Call): Body {
  return {
    uses: ['processes', 'state'],
    body: `${snapState(revision)}${UPGRADE}${COUNT_INSTANCES}${ANSWERS}end=$(($(date +%s) + ${waitText(waitS)})) first= since=0
while :; do
  now=$(date +%s)
  if ! answers; then first=
  elif [ "$pid" != "$first" ]; then first=$pid since=$now
  elif [ $((now - since)) -ge ${String(STEADY_S)} ]; then break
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

/** It changes nothing: what was lost is asked again. */
function look(): Body {
  return { uses: [], body: 'finish 0 not-done\n' };
}
