/** Step that restores the settings that an upgrade changed, whether the upgrade finished or not. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { buildSnapState } from '../shell/snapd.ts';
import { STORE_ACCESS } from '../shell/store-access.ts';
import { READ_TRACKING, RESTORE_SETTINGS, UPGRADE_SETUP } from '../shell/upgrade.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type TidyUpgradeParams = StepParamsOf<'tidy-upgrade'>;

export const tidyUpgrade: StepType<TidyUpgradeParams> = {
  effect: 'idempotent',
  timeoutMs: (params) => waitTimeoutMs(params) + SNAPD_TIMEOUT_MS,
  /**
   * Attempts are serialized by `flock` on the staging directory. The first attempt removes the directory, so a second
   * one has nothing to do.
   */
  joinsPreviousAttempt: true,
  buildArguments: ({ revision, waitS }) => ({ revision: requireRevision(revision), wait: formatWaitSeconds(waitS) }),
  buildScript,
  buildCheck,
};

/** Extra time for the snapd requests before and after the step waits for a snapd change to finish. */
const SNAPD_TIMEOUT_MS = 180_000;

function buildScript({ revision, waitS }: TidyUpgradeParams): ScriptBody {
  return {
    uses: ['state', 'ready', 'sql'],
    body: `${buildSnapState(revision)}${UPGRADE_SETUP}${STORE_ACCESS}${READ_TRACKING}${RESTORE_SETTINGS}[ -d "$G" ] && {
  flock -w ${formatWaitSeconds(waitS)} 9 || waiting reason=tidying
  [ -d "$G" ] || already
  tidy_up ${formatWaitSeconds(waitS)}
  rm -rf "$G" || failed reason=remove
  finish_done $left $store_note
} 9<"$G"
[ -d "$G" ] || already
failed reason=remove
`,
  };
}

function buildCheck(): ScriptBody {
  return {
    uses: [],
    body: `wanted=
${UPGRADE_SETUP}if [ -e "$G" ]; then finish 0 not-done; fi
finish_done
`,
  };
}
