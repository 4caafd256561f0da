/** `cluster.healing_threshold` to what it was before the run. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { lookAtHealing, setHealing, thresholdText } from '../shell/healing.ts';
import { settingMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'healing-back'>;

export const healingBack: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: settingMs,
  believedEarly: true,
  text,
  look,
};

function text({ thresholdS }: Call): Body {
  return setHealing('0', thresholdText(thresholdS));
}

function look({ thresholdS }: Call): Body {
  return lookAtHealing('0', thresholdText(thresholdS));
}
