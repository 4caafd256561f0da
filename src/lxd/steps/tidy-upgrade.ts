/**
 * What an upgrade has changed beside LXD, put back: at its end, and where it came to none. The member's own revision tells which of both it
 * is: channel and hold stay the new ones only where the new LXD is. The store comes first, whatever becomes of the rest.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { snapState } from '../shell/snapd.ts';
import { STORE } from '../shell/store.ts';
import { FOLLOWS, TIDY_UP, UPGRADE } from '../shell/upgrade.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'tidy-upgrade'>;

export const tidyUpgrade: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: (call) => waitedMs(call) + SNAPD_MS,
  /** By the lock on the folder: the second finds it gone. */
  joins: true,
  text,
  look,
};

/** For the questions to snapd around the waiting. */
const SNAPD_MS = 180_000;

function text({ revision, waitS }: Call): Body {
  return {
    uses: ['state', 'ready', 'sql'],
    body: `${snapState(revision)}${UPGRADE}${STORE}${FOLLOWS}${TIDY_UP}[ -d "$G" ] && {
  flock -w ${waitText(waitS)} 9 || waiting reason=tidying
  [ -d "$G" ] || already
  tidy_up ${waitText(waitS)}
  rm -rf "$G" || failed reason=remove
  finish_done $left $store_note
} 9<"$G"
[ -d "$G" ] || already
failed reason=remove
`,
  };
}

function look(): Body {
  return {
    uses: [],
    body: `wanted=
${UPGRADE}if [ -e "$G" ]; then finish 0 not-done; fi
finish_done
`,
  };
}
