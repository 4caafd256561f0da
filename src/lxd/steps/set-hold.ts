/** Step that holds refreshes of the LXD snap or releases the hold, at an operator's request. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

export const setHold: StepType<StepParamsOf<'set-hold'>> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: ({ isHeld, replaces }) => ({ held: isHeld ? 'yes' : 'no', replace: replaces ? 'yes' : undefined }),
};
