/** Step that restores `cluster.healing_threshold` to its value from before the run. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { settingTimeoutMs } from '../timeouts.ts';
import { formatHealingThreshold } from '../step-sql.ts';
import type { StepType } from './step-definition.ts';

type HealingBackParams = StepParamsOf<'healing-back'>;

export const healingBack: StepType<HealingBackParams> = {
  effect: 'idempotent',
  timeoutMs: settingTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: ({ thresholdS }) => ({ threshold: formatHealingThreshold(thresholdS) }),
};
