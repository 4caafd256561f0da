/** Step that replaces the running LXD daemon with a new one, without stopping instances. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatBoundedInt } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

/** Time for the checks before the signal, and for a killed daemon to disappear. */
const MARGIN_S = 30;

export const reload: StepType<StepParamsOf<'reload'>> = {
  effect: 'once',
  timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + MARGIN_S }),
  startsDaemon: true,
  joinsPreviousAttempt: true,
  buildArguments: ({ run, waitS, kills }) => ({
    run,
    wait: formatBoundedInt(waitS, 1, 7200),
    kill: kills ? 'yes' : undefined,
  }),
};
