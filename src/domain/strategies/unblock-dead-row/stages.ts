/** Stages of `unblock-dead-row`. */
import type { PatchParams } from '../../plan/step.ts';
import {
  buildAwaitConsumedStage,
  buildAwaitReadyStage,
  buildBackupStage,
  READY_TIMEOUT_S,
  buildRemovePatchStage,
  getPlanRunId,
  buildWritePatchStage,
  type StageDraft,
} from '../shared/drafts.ts';
import { withHealingDisabled } from '../shared/healing.ts';
import { requirePatchParams } from '../shared/patch.ts';
import type { PlannerContext } from '../shared/view.ts';
import { toSurvivorContext, raisesDeadRow } from './dead.ts';

/**
 * Timeout for LXD to consume the patch file, in seconds. A waiting daemon rechecks the database at least once a minute.
 */
const CONSUME_WHILE_WAITING_TIMEOUT_S = 90;

export function buildUnblockDeadRowStages(fullContext: PlannerContext): readonly StageDraft[] {
  const context = toSurvivorContext(fullContext);
  const run = getPlanRunId(context);
  const params = requirePatchParams(context, 300);
  const patch: PatchParams = raisesDeadRow(context) ? { ...params, mayRaise: true } : params;
  return withHealingDisabled(context, [
    buildBackupStage(context, run, false),
    buildWritePatchStage(context.reached, run, patch),
    buildAwaitConsumedStage(context.reached, CONSUME_WHILE_WAITING_TIMEOUT_S),
    buildAwaitReadyStage(context.reached, READY_TIMEOUT_S),
    buildRemovePatchStage(context, run),
  ]);
}
