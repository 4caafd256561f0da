/** Step that evacuates the member on which it runs. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { polledTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

export const evacuate: StepType<StepParamsOf<'evacuate'>> = {
  effect: 'once',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ waitS }) => waitS,
  buildArguments: ({ run }) => ({ run: requireRunId(run) }),
};
