/** Taking a file away that nobody has read changes nothing. */
import type { PlanEffects } from '../../plan/effects.ts';
import { moveEffects } from '../shared/move-effects.ts';
import type { PlannerView } from '../shared/view.ts';
import { isOnlyFiles, requireUndoMove } from './undo.ts';

export function effects(view: PlannerView): PlanEffects {
  return isOnlyFiles(view) ? removeEffects() : moveEffects(view, requireUndoMove(view));
}

function removeEffects(): PlanEffects {
  return {
    outage: { code: 'none' },
    instances: { code: 'none' },
    instancesStopped: 0,
    irreversible: [],
    rollback: { code: 'draft-again' },
    warnings: [{ code: 'as-before' }],
  };
}
