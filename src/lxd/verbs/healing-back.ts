/** `cluster.healing_threshold` to what it was before the run. */
import type { CallOf } from '../../domain/plan/verb.ts';
import { lookAtHealing, setHealing, thresholdText } from '../texts/healing.ts';
import { settingMs } from '../timeouts.ts';
import type { Body } from '../texts/build.ts';
import type { Verb } from '../verb.ts';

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
