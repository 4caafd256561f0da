/** Step that holds refreshes of the LXD snap. An existing hold is left unchanged. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { READ_REFRESH_HOLD } from '../shell/refresh-hold.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type HoldRefreshesParams = StepParamsOf<'hold-refreshes'>;

export const holdRefreshes: StepType<HoldRefreshesParams> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: () => ({}),
  buildScript,
  buildCheck,
};

/**
 * The file `$mark` records that Lockstep placed the refresh hold, and is kept if it is unknown whether the hold was
 * set. Without that file, Lockstep would later mistake its own hold for an operator's and never release it.
 */
function buildScript(): ScriptBody {
  return {
    uses: [],
    body: `${READ_REFRESH_HOLD}case $held in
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

function buildCheck(): ScriptBody {
  return {
    uses: [],
    body: `${READ_REFRESH_HOLD}case $held in 0) finish_done ;; 1) finish 0 not-done ;; *) finish 0 unknown ;; esac
`,
  };
}
