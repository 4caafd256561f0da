/** Step that sets `cluster.healing_threshold` to 0 for the duration of the run. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { settingTimeoutMs } from '../timeouts.ts';
import { formatHealingThreshold } from '../step-sql.ts';
import type { StepType } from './step-definition.ts';

type HealingOffParams = StepParamsOf<'healing-off'>;

export const healingOff: StepType<HealingOffParams> = {
  effect: 'idempotent',
  timeoutMs: settingTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: ({ thresholdS }) => ({ threshold: formatHealingThreshold(thresholdS) }),
};
