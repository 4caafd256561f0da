/**
 * The last look before an upgrade: what lies ready is the file that was approved, and snapd would take it. Asked of all members before the
 * first is changed, since one that refuses would be left behind.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { FIND_SESSION, snapState } from '../shell/snapd.ts';
import { UPGRADE } from '../shell/upgrade.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'check-staged'>;

export const checkStaged: Verb<Call> = {
  effect: 'read',
  timeoutMs: (call) => waitedMs(call) + HASH_MS,
  /** What a person can clear in a moment, as an open session. */
  mayClear: true,
  text,
  look,
};

/** To read 120 MB from a slow disk. */
const HASH_MS = 60_000;
const SHA256 = /^[0-9a-f]{64}$/;

function text({ revision, sha256, waitS }: Call): Body {
  if (!SHA256.test(sha256)) throw new Error('not a hash');
  return {
    uses: [],
    body: `${snapState(revision)}${FIND_SESSION}${UPGRADE}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && already revision=$revision
[ -s "$staged_file" ] || refused reason=not-staged
sum=$(sha256sum "$staged_file") || failed reason=sha256
[ "\${sum%% *}" = ${sha256} ] || refused reason=other-file
end=$(($(date +%s) + ${waitText(waitS)}))
while :; do
  why=
  if find_session; then why="session$session"
  elif [ $? = 2 ]; then why=processes
  elif ! snap_state; then why=snapd
  elif [ -n "$change" ]; then why="change-in-progress change=$change"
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
