/** Nothing but the file is held against the end when only the file goes. */
import { atSchema, type PlannedTargets } from '../shared/targets.ts';
import { movedTargets } from '../shared/move.ts';
import type { PlannerView } from '../shared/view.ts';
import { isOnlyFiles, requireUndoMove } from './undo.ts';

export function targets(view: PlannerView): PlannedTargets {
  return isOnlyFiles(view) ? atSchema(view, []) : movedTargets(view, requireUndoMove(view));
}
