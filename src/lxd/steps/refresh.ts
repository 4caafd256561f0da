/** Step that refreshes the snap to another revision while instances keep running. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type RefreshParams = StepParamsOf<'refresh'>;

export const refresh: StepType<RefreshParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  startsDaemon: true,
  /** snapd runs only one change at a time, so a second attempt waits for the change that the first one started. */
  joinsPreviousAttempt: true,
  buildArguments: ({ revision, waitS }) => ({ revision: requireRevision(revision), wait: formatWaitSeconds(waitS) }),
};
