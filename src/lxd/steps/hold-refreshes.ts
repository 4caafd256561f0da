/** Step that holds refreshes of the LXD snap. An existing hold is left unchanged. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

type HoldRefreshesParams = StepParamsOf<'hold-refreshes'>;

export const holdRefreshes: StepType<HoldRefreshesParams> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: () => ({}),
};
