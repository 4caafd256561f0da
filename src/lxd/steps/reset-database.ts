/** Step that discards a stopped member's copy of the cluster database. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { backUp } from './back-up.ts';
import type { StepType } from './step-definition.ts';

export const resetDatabase: StepType<StepParamsOf<'reset-database'>> = {
  effect: 'once',
  // Most of the time goes into verifying the backup.
  timeoutMs: ({ run }, member) => backUp.timeoutMs({ kind: 'back-up', run, consistent: true }, member),
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments: ({ run }) => ({ run: requireRunId(run) }),
};
