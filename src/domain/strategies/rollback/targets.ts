/** If the rollback only removes the patch file, verify only that the file is gone. */
import { withCurrentSchema, type PlannedTargets } from '../shared/targets.ts';
import { buildVersionChangeTargets } from '../shared/move.ts';
import type { PlannerContext } from '../shared/view.ts';
import { isFileRemovalOnly, requireRollbackChange } from './undo.ts';

export function buildRollbackTargets(context: PlannerContext): PlannedTargets {
  return isFileRemovalOnly(context)
    ? withCurrentSchema(context, [])
    : buildVersionChangeTargets(context, requireRollbackChange(context));
}
