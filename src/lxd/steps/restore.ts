/** Step that restores the member on which it runs after an evacuation. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { polledTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

export const restore: StepType<StepParamsOf<'restore'>> = {
  effect: 'once',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ waitS }) => waitS,
  buildArguments: ({ run }) => ({ run: requireRunId(run) }),
};
