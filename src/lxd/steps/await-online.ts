/** Step that waits after a reboot until LXD, its storage pools and its networks are available. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { requireRevision } from '../snap-arguments.ts';
import { polledTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

export const awaitOnline: StepType<StepParamsOf<'await-online'>> = {
  effect: 'read',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ waitS }) => waitS,
  buildArguments: ({ run, revision }) => ({ run: requireRunId(run), revision: requireRevision(revision) }),
};
