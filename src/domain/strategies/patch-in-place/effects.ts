/** All members are already down, and no service is stopped. */
import { memberNames } from '../../diagnosis/text.ts';
import type { PlanEffects } from '../../plan/effects.ts';
import { buildUntouchedInstances, buildCommonWarnings } from '../shared/effects.ts';
import { buildPatchEffects } from '../shared/patch-effects.ts';
import type { PlannerContext } from '../shared/view.ts';
import { listMembersToPatch } from './stages.ts';

export function buildPatchInPlaceEffects(context: PlannerContext): PlanEffects {
  return {
    outage: { code: 'patched', down: memberNames(context.reached), on: memberNames(listMembersToPatch(context)) },
    instances: buildUntouchedInstances(context),
    instancesStopped: 0,
    ...buildPatchEffects(context),
    warnings: buildCommonWarnings(context),
  };
}
