/** Step that removes the run's own patch file and verifies that no patch file remains. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

type RemovePatchParams = StepParamsOf<'remove-patch'>;

export const removePatch: StepType<RemovePatchParams> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  trustsEarlyCheck: true,
  /**
   * Sent even if another installation has locked the member, because this run's patch file must not take effect while
   * that installation works there.
   */
  bypassesLock: true,
  buildArguments: ({ run }) => ({ run: requireRunId(run) }),
};
