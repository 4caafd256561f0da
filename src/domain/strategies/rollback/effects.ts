/** Removing an unconsumed patch file has no impact on the cluster. */
import type { PlanEffects } from '../../plan/effects.ts';
import { buildVersionChangeEffects } from '../shared/move-effects.ts';
import type { PlannerContext } from '../shared/view.ts';
import { isFileRemovalOnly, requireRollbackChange } from './undo.ts';

export function buildRollbackEffects(context: PlannerContext): PlanEffects {
  return isFileRemovalOnly(context)
    ? buildFileRemovalEffects()
    : buildVersionChangeEffects(context, requireRollbackChange(context));
}

function buildFileRemovalEffects(): PlanEffects {
  return {
    outage: { code: 'none' },
    instances: { code: 'none' },
    instancesStopped: 0,
    irreversible: [],
    rollback: { code: 'draft-again' },
    warnings: [{ code: 'as-before' }],
  };
}
