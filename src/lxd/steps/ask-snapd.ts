/**
 * Whether snapd would take a change of revision: it refuses one while somebody has the client of LXD open, while another change is under
 * way, and while its store does not answer, also for a revision that is on the disk. A command that is over in a moment is waited for.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { FIND_SESSION, snapState } from '../shell/snapd.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'ask-snapd'>;

export const askSnapd: Verb<Call> = {
  effect: 'read',
  timeoutMs: (call) => waitedMs(call) + STORE_MS,
  /** What a person can clear in a moment, as an open session. */
  mayClear: true,
  text,
  look,
};

/** A store that can't be reached is given up by snapd after half a minute. */
const STORE_MS = 60_000;

function text({ revision, waitS }: Call): Body {
  return {
    uses: [],
    body: `${snapState(revision)}${FIND_SESSION}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && [ -z "$change" ] && already revision=$revision
end=$(($(date +%s) + ${waitText(waitS)}))
while :; do
  why=
  if find_session; then why="session$session"
  elif [ $? = 2 ]; then why=processes
  elif ! snap_state; then why=snapd
  elif [ -n "$change" ]; then why="change-in-progress change=$change"
  elif ! timeout -k 1 50 snap refresh --list >/dev/null; then why=store
  fi
  [ -n "$why" ] || finish_done revision=$revision
  [ "$(date +%s)" -lt "$end" ] || refused reason=$why
  sleep 1
done
`,
  };
}

/** It changes nothing: what was lost is asked again. */
function look(): Body {
  return { uses: [], body: 'finish 0 not-done\n' };
}
