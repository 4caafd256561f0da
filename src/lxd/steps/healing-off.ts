/** `cluster.healing_threshold` to 0, while the run lasts. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { lookAtHealing, setHealing, thresholdText } from '../shell/healing.ts';
import { settingMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'healing-off'>;

export const healingOff: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: settingMs,
  believedEarly: true,
  text,
  look,
};

function text({ thresholdS }: Call): Body {
  return setHealing(thresholdText(thresholdS), '0');
}

function look({ thresholdS }: Call): Body {
  return lookAtHealing(thresholdText(thresholdS), '0');
}
