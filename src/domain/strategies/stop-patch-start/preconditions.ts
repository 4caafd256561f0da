/** Preconditions of `stop-patch-start`. */
import { memberNames } from '../../diagnosis/text.ts';
import { guardSelfHealing, findPatchBlockers } from '../shared/guard-patch.ts';
import { refuseMembersIf, refuseIf, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerContext } from '../shared/view.ts';

export function findStopPatchStartBlockers(context: PlannerContext): readonly Reason[] {
  return findPatchBlockers(context, guardStop);
}

function guardStop(context: PlannerContext): readonly Reason[] {
  const notReady = inPhase(context, 'crash-looping', 'waiting');
  return [
    ...guardSelfHealing(context),
    ...refuseMembersIf(
      notReady,
      ({ facts }) => facts.stopKnowsCrashed !== true,
      'stop-unsafe',
      (members) => ({ of: 'stop-ends-lxcfs', members }),
    ),
    ...guardInstances(context),
  ];
}

/**
 * Counts the instances that `--instances stop` shuts down, which are those on online members. Returns null if a
 * member's count is unknown.
 */
export function countInstancesToStop(context: PlannerContext): number | null {
  if (context.input.instances === 'keep') return 0;
  let total = 0;
  for (const { instances } of inPhase(context, 'serving')) {
    if (instances === null) return null;
    total += instances;
  }
  return total;
}

function guardInstances(context: PlannerContext): readonly Reason[] {
  const stops = countInstancesToStop(context);
  if (stops === null) return [{ code: 'probe-incomplete', says: { of: 'instances-uncounted' } }];
  const { confirmStop } = context.input;
  return refuseIf(stops > 0 && confirmStop !== stops && confirmStop !== 'at-approval', 'confirm-stop', {
    of: 'confirm-stop',
    members: memberNames(inPhase(context, 'serving')),
    instances: stops,
  });
}
