/** Step that writes `patch.global.sql`, which LXD runs on its next start. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { estimateDatabaseReadMs, shortTimeoutMs } from '../timeouts.ts';
import type { CallArguments } from '../call.ts';
import { formatHealingThreshold, formatLifetime, requirePatchUpdate } from '../step-sql.ts';
import type { StepType } from './step-definition.ts';

type WritePatchParams = StepParamsOf<'write-patch'>;

export const writePatch: StepType<WritePatchParams> = {
  effect: 'once',
  /**
   * Includes time to verify the hash of the run's database backup, which the step does before it writes the patch.
   */
  timeoutMs: (_params, member) =>
    Math.max(shortTimeoutMs(), Math.round(shortTimeoutMs() / 2 + estimateDatabaseReadMs(member))),
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments,
};

function buildArguments({ run, patch }: WritePatchParams): CallArguments {
  return {
    run: requireRunId(run),
    ...requirePatchUpdate(patch),
    'may-raise': patch.mayRaise === true ? 'yes' : undefined,
    lifetime: formatLifetime([patch]),
    healing: patch.healingS === undefined ? undefined : formatHealingThreshold(patch.healingS),
  };
}
