/** Step that verifies that storage pools and networks came up after an upgrade. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { encodeMemberName } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type CheckResourcesParams = StepParamsOf<'check-resources'>;

export const checkResources: StepType<CheckResourcesParams> = {
  effect: 'read',
  timeoutMs: (params) => waitTimeoutMs(params) + LAST_ROUND_MS,
  buildArguments: ({ member, waitS }) => ({ member: encodeMemberName(member), wait: formatWaitSeconds(waitS) }),
};

/** Extra time for a round of API requests that starts just before the step's wait ends. */
const LAST_ROUND_MS = 60_000;
