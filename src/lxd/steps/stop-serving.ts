/** Step that stops an online LXD with SIGTERM, without stopping its instances. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { formatWaitSeconds } from '../call.ts';
import type { StepType } from './step-definition.ts';

type StopServingParams = StepParamsOf<'stop-serving'>;

export const stopServing: StepType<StopServingParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  proves: 'stopped',
  buildArguments: ({ waitS }) => ({ wait: formatWaitSeconds(waitS) }),
};
