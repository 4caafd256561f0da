/** Taking the run's own patch file away, and asserting that none is left. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { patchFile } from '../shell/patch-file.ts';
import { shortMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'remove-patch'>;

export const removePatch: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: shortMs,
  believedEarly: true,
  /** Our own file must not act under the hands of whoever has the member by now. */
  goesWhereHeld: true,
  text,
  look,
};

function text({ run }: Call): Body {
  return {
    uses: ['patch'],
    body: `${patchFile(run)}[ -d "$D" ] && [ -x "$D" ] || failed reason=no-database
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

function look({ run }: Call): Body {
  return {
    uses: ['patch'],
    body: `${patchFile(run)}[ -d "$D" ] && [ -x "$D" ] || finish 0 unknown reason=no-database
if own_patch || [ -e "$draft" ]; then finish 0 not-done; fi
some_patch && finish 0 unknown file=foreign
finish_done
`,
  };
}
