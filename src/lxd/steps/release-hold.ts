/** Step that releases the refresh hold if Lockstep placed it. Any other hold is kept. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

type ReleaseHoldParams = StepParamsOf<'release-hold'>;

export const releaseHold: StepType<ReleaseHoldParams> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: () => ({}),
};
