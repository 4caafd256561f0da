/** Step that waits until LXD reports that it is ready. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { formatWaitSeconds } from '../call.ts';
import type { StepType } from './step-definition.ts';

type AwaitReadyParams = StepParamsOf<'await-ready'>;

export const awaitReady: StepType<AwaitReadyParams> = {
  effect: 'read',
  timeoutMs: waitTimeoutMs,
  proves: 'serving',
  isReverified: true,
  earlyExitReason: 'still-behind',
  buildArguments: ({ waitS, timed }) => ({ wait: formatWaitSeconds(waitS), timed: timed === true ? 'yes' : undefined }),
};
