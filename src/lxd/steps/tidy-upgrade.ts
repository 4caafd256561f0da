/** Step that restores the settings that an upgrade changed, whether the upgrade finished or not. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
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
};

/** Extra time for the snapd requests before and after the step waits for a snapd change to finish. */
const SNAPD_TIMEOUT_MS = 180_000;
