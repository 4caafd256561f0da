/** Step that releases the refresh hold if Lockstep placed it. Any other hold is kept. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { READ_REFRESH_HOLD } from '../shell/refresh-hold.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type ReleaseHoldParams = StepParamsOf<'release-hold'>;

export const releaseHold: StepType<ReleaseHoldParams> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: () => ({}),
  buildScript,
  buildCheck,
};

function buildScript(): ScriptBody {
  return {
    uses: [],
    body: `${READ_REFRESH_HOLD}[ -e "$mark" ] || already own=no
case $held in
  2) failed reason=snap-list ;;
  0) timeout -k 1 60 snap refresh --unhold lxd || failed reason=snap-refresh-unhold ;;
esac
rm -f "$mark" || failed reason=mark
finish_done
`,
  };
}

function buildCheck(): ScriptBody {
  return {
    uses: [],
    body: `if [ -e "$C/lockstep/hold" ]; then finish 0 not-done; fi
finish_done
`,
  };
}
