/** Step that removes the run's own patch file and verifies that no patch file remains. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { buildPatchVariables } from '../shell/patch-file.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type RemovePatchParams = StepParamsOf<'remove-patch'>;

export const removePatch: StepType<RemovePatchParams> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  trustsEarlyCheck: true,
  /**
   * Sent even if another installation has locked the member, because this run's patch file must not take effect while
   * that installation works there.
   */
  bypassesLock: true,
  buildArguments: ({ run }) => ({ run: requireRunId(run) }),
  buildScript,
  buildCheck,
};

function buildScript({ run }: RemovePatchParams): ScriptBody {
  return {
    uses: ['patch'],
    body: `${buildPatchVariables(run)}[ -d "$D" ] && [ -x "$D" ] || failed reason=no-database
rm -f "$draft" || failed reason=draft
if own_patch; then
  rm -f "$patch" || failed reason=remove
  some_patch && failed reason=still-there
  [ -d "$notes" ] && echo removed >>"$notes/patch.log"
  finish_done removed=yes
fi
some_patch && foreign reason=patch-exists
already
`,
  };
}

function buildCheck({ run }: RemovePatchParams): ScriptBody {
  return {
    uses: ['patch'],
    body: `${buildPatchVariables(run)}[ -d "$D" ] && [ -x "$D" ] || finish 0 unknown reason=no-database
if own_patch || [ -e "$draft" ]; then finish 0 not-done; fi
some_patch && finish 0 unknown file=foreign
finish_done
`,
  };
}
