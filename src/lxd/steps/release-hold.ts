/** Release our own hold; another one stays. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { HELD } from '../shell/hold.ts';
import { shortMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'release-hold'>;

export const releaseHold: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: shortMs,
  believedEarly: true,
  text,
  look,
};

function text(): Body {
  return {
    uses: [],
    body: `${HELD}[ -e "$mark" ] || already own=no
case $held in
  2) failed reason=snap-list ;;
  0) timeout -k 1 60 snap refresh --unhold lxd || failed reason=snap-refresh-unhold ;;
esac
rm -f "$mark" || failed reason=mark
finish_done
`,
  };
}

function look(): Body {
  return {
    uses: [],
    body: `if [ -e "$C/lockstep/hold" ]; then finish 0 not-done; fi
finish_done
`,
  };
}
