/** Step that restores `cluster.healing_threshold` to its value from before the run. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { buildHealingCheck, buildSetHealingScript, formatThreshold } from '../shell/healing.ts';
import { settingTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { formatHealingThreshold } from '../step-sql.ts';
import type { StepType } from './step-definition.ts';

type HealingBackParams = StepParamsOf<'healing-back'>;

export const healingBack: StepType<HealingBackParams> = {
  effect: 'idempotent',
  timeoutMs: settingTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: ({ thresholdS }) => ({ threshold: formatHealingThreshold(thresholdS) }),
  buildScript,
  buildCheck,
};

function buildScript({ thresholdS }: HealingBackParams): ScriptBody {
  return buildSetHealingScript('0', formatThreshold(thresholdS));
}

function buildCheck({ thresholdS }: HealingBackParams): ScriptBody {
  return buildHealingCheck('0', formatThreshold(thresholdS));
}
