/** Step that archives the database directory into the run's backup directory. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { requireRunId } from '../../domain/common/ids.ts';
import { estimateDatabaseReadMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

type BackUpParams = StepParamsOf<'back-up'>;

export const backUp: StepType<BackUpParams> = {
  effect: 'idempotent',
  changesNothing: true,
  timeoutMs: (_params, member) => Math.min(Math.round(MIN_TIMEOUT_MS + estimateDatabaseReadMs(member)), MAX_TIMEOUT_MS),
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments: ({ run, consistent }) => ({ run: requireRunId(run), consistent: consistent ? 'yes' : undefined }),
};

const MIN_TIMEOUT_MS = 30_000;
const MAX_TIMEOUT_MS = 600_000;
