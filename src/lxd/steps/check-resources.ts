/** LXD becomes ready even when a storage pool or a network does not come up. Those that were unavailable before the upgrade do not count. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { type Body, targetText, waitText } from '../shell/build.ts';
import { FIND_UNAVAILABLE, UPGRADE } from '../shell/upgrade.ts';
import { waitedMs } from '../timeouts.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'check-resources'>;

export const checkResources: Verb<Call> = {
  effect: 'read',
  timeoutMs: (call) => waitedMs(call) + ROUND_MS,
  text,
  look,
};

/** For the last round of requests. */
const ROUND_MS = 60_000;

function text({ member, waitS }: Call): Body {
  return {
    uses: ['state', 'ready'],
    body: `wanted=
${UPGRADE}${FIND_UNAVAILABLE}remembered
end=$(($(date +%s) + ${waitText(waitS)}))
while :; do
  why=no-answer
  if is_ready && find_unavailable ${targetText(member)}; then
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

/** It changes nothing, so a lost check is sent again. */
function look(): Body {
  return { uses: [], body: 'finish 0 not-done\n' };
}
