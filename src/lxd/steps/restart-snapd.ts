/** Step that restarts snapd and waits for it to respond. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatBoundedInt } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

/** Time for the last request to snapd. */
const MARGIN_S = 20;

export const restartSnapd: StepType<StepParamsOf<'restart-snapd'>> = {
  effect: 'idempotent',
  timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + MARGIN_S }),
  joinsPreviousAttempt: true,
  buildArguments: ({ run, waitS }) => ({ run, wait: formatBoundedInt(waitS, 1, 7200) }),
};
