/** Step that installs the staged file over the installed snap while instances keep running. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type InstallStagedParams = StepParamsOf<'install-staged'>;

export const installStaged: StepType<InstallStagedParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  startsDaemon: true,
  /** snapd runs only one change at a time, so a second attempt waits for the change that the first one started. */
  joinsPreviousAttempt: true,
  buildArguments: ({ revision, waitS, settles }) => ({
    revision: requireRevision(revision),
    wait: formatWaitSeconds(waitS),
    settles: settles === true ? 'yes' : undefined,
  }),
};
