/** Waiting until LXD has taken the patch file. Gone is not applied. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'await-patch-consumed'>;

export const awaitPatchConsumed: Verb<Call> = {
  effect: 'read',
  timeoutMs: waitedMs,
  isAskedAgain: true,
  text,
  look,
};

/** A serving LXD never reads the file. It can be up because another member's copy has corrected the rows; a later step removes the file. */
function text({ waitS }: Call): Body {
  return {
    uses: ['state', 'ready'],
    body: `[ -d "$D" ] && [ -x "$D" ] || failed reason=no-database
end=$(($(date +%s) + ${waitText(waitS)})) rounds=0
while [ -e "$D/patch.global.sql" ]; do
  rounds=$((rounds + 1))
  [ $((rounds % 10)) = 0 ] && is_ready && [ -e "$D/patch.global.sql" ] && finish_done file=unread
  [ "$(date +%s)" -lt "$end" ] || waiting reason=still-there
  sleep 0.1
done
finish_done
`,
  };
}

function look(): Body {
  return {
    uses: [],
    body: `[ -d "$D" ] && [ -x "$D" ] || finish 0 unknown reason=no-database
if [ -e "$D/patch.global.sql" ]; then finish 0 not-done; fi
finish_done
`,
  };
}
