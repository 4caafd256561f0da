/** Step that verifies that the target revision is installed, snapd is idle, and LXD is not online. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type CheckRefreshedParams = StepParamsOf<'check-refreshed'>;

export const checkRefreshed: StepType<CheckRefreshedParams> = {
  effect: 'read',
  timeoutMs: () => shortTimeoutMs() + RESPONSE_TIMEOUT_S * 1000,
  /**
   * The step is planned only if the recorded API extension counts are higher than the new release supports, so LXD
   * exits on every start until they are corrected.
   */
  proves: 'crash-looping',
  buildArguments: ({ revision }) => ({ revision: requireRevision(revision) }),
};

/** How long the step's shell file waits for LXD to respond, in seconds. */
const RESPONSE_TIMEOUT_S = 60;
