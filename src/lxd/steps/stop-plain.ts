/** Step that runs `snap stop lxd`, which also shuts down the instances. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { formatWaitSeconds } from '../call.ts';
import type { StepType } from './step-definition.ts';

type StopPlainParams = StepParamsOf<'stop-plain'>;

export const stopPlain: StepType<StopPlainParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  proves: 'stopped',
  buildArguments: ({ waitS }) => ({ wait: formatWaitSeconds(waitS) }),
};
