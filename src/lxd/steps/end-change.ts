/** Step that ends a snapd change that is stuck because LXD waits for other members. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type EndChangeParams = StepParamsOf<'end-change'>;

export const endChange: StepType<EndChangeParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  buildArguments: ({ revision, waitS }) => {
    requireRevision(revision);
    return { wait: formatWaitSeconds(waitS) };
  },
};
