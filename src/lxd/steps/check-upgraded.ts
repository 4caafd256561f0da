/** Step that verifies that the new LXD stays up and the instances are still running. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type CheckUpgradedParams = StepParamsOf<'check-upgraded'>;

export const checkUpgraded: StepType<CheckUpgradedParams> = {
  effect: 'read',
  timeoutMs: (params) => waitTimeoutMs(params) + SNAPD_TIMEOUT_MS,
  buildArguments: ({ revision, waitS }) => ({ revision: requireRevision(revision), wait: formatWaitSeconds(waitS) }),
};

const SNAPD_TIMEOUT_MS = 30_000;
