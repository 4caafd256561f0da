/** Step that waits for the settle time after a restore, and checks that the member's instances still run. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatBoundedInt } from '../call.ts';
import { polledTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

const MAX_SETTLE_S = 3600;
/** Allows for one restart of LXD, after which the settle time starts again. */
const SLACK_S = 300;

export const settle: StepType<StepParamsOf<'settle'>> = {
  effect: 'read',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ settleS }) => 2 * settleS + SLACK_S,
  buildArguments: ({ run, settleS }) => ({
    run: requireRunId(run),
    seconds: formatBoundedInt(settleS, 1, MAX_SETTLE_S),
  }),
};
