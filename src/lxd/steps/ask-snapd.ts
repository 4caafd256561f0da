/** Step that checks whether snapd would accept a revision change. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type AskSnapdParams = StepParamsOf<'ask-snapd'>;

export const askSnapd: StepType<AskSnapdParams> = {
  effect: 'read',
  timeoutMs: (params) => waitTimeoutMs(params) + STORE_TIMEOUT_MS,
  /** An operator can quickly clear the usual causes of failure, such as an open `lxc` session. */
  mayFailTransiently: true,
  buildArguments: ({ revision, waitS }) => ({ revision: requireRevision(revision), wait: formatWaitSeconds(waitS) }),
};

/** Extra time for the snap store request. snapd gives up on an unreachable snap store after 30 s. */
const STORE_TIMEOUT_MS = 60_000;
