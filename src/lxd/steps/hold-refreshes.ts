/** Hold refreshes of the snap. A hold that was there before stays as it is. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { HELD } from '../shell/hold.ts';
import { shortMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'hold-refreshes'>;

export const holdRefreshes: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: shortMs,
  believedEarly: true,
  text,
  look,
};

/** The mark stays while it is unknown whether the hold was set: without it, our hold would later be treated as an operator's, and never released. */
function text(): Body {
  return {
    uses: [],
    body: `${HELD}case $held in
  2) failed reason=snap-list ;;
  0) if [ -e "$mark" ]; then already own=yes; else already own=no; fi ;;
esac
mkdir -p "$C/lockstep" && : >"$mark" || failed reason=mark
why=not-held
timeout -k 1 60 snap refresh --hold lxd || why=snap-refresh-hold
is_held
case $? in 1) rm -f "$mark"; failed reason=$why ;; 2) failed reason=snap-list ;; esac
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
