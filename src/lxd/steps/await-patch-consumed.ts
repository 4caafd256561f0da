/** Step that waits until LXD has consumed `patch.global.sql`. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { formatWaitSeconds } from '../call.ts';
import type { StepType } from './step-definition.ts';

type AwaitPatchConsumedParams = StepParamsOf<'await-patch-consumed'>;

export const awaitPatchConsumed: StepType<AwaitPatchConsumedParams> = {
  effect: 'read',
  timeoutMs: waitTimeoutMs,
  isReverified: true,
  buildArguments: ({ waitS }) => ({ wait: formatWaitSeconds(waitS) }),
};
