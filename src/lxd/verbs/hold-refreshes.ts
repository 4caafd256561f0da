/** Hold refreshes of the snap. A hold that was there before stays as it is. */
import type { CallOf } from '../../domain/plan/verb.ts';
import { HELD } from '../texts/hold.ts';
import { shortMs } from '../timeouts.ts';
import type { Body } from '../texts/build.ts';
import type { Verb } from '../verb.ts';

type Call = CallOf<'hold-refreshes'>;

export const holdRefreshes: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: shortMs,
  believedEarly: true,
  text,
  look,
};

function text(): Body {
  return {
    uses: [],
    body: `${HELD}case $held in
  2) failed reason=snap-list ;;
  0) if [ -e "$mark" ]; then already own=yes; else already own=no; fi ;;
esac
mkdir -p "$C/lockstep" && : >"$mark" || failed reason=mark
timeout -k 1 60 snap refresh --hold lxd || { rm -f "$mark"; failed reason=snap-refresh-hold; }
is_held || { rm -f "$mark"; failed reason=not-held; }
finish_done own=yes
`,
  };
}

function look(): Body {
  return {
    uses: [],
    body: `${HELD}case $held in 0) finish_done ;; 1) finish 0 not-done ;; *) finish 0 unknown ;; esac
`,
  };
}
