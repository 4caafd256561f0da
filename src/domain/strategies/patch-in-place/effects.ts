/** All are down already, and nothing is stopped. */
import { namesOf } from '../../diagnosis/text.ts';
import type { PlanEffects } from '../../plan/effects.ts';
import { untouched, warningsOf } from '../shared/effects.ts';
import { patchEffects } from '../shared/patch-effects.ts';
import type { PlannerView } from '../shared/view.ts';
import { patchedMembers } from './stages.ts';

export function effects(view: PlannerView): PlanEffects {
  return {
    outage: { code: 'patched', down: namesOf(view.reached), on: namesOf(patchedMembers(view)) },
    instances: untouched(view),
    instancesStopped: 0,
    ...patchEffects(view),
    warnings: warningsOf(view),
  };
}
