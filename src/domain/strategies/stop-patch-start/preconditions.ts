/** Every daemon must be one that can be stopped, and the instances that stop with it must have been counted. */
import { namesOf } from '../../diagnosis/text.ts';
import { guardSelfHealing, reasonsAgainstPatch } from '../shared/guard-patch.ts';
import { whereTrue, when, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerView } from '../shared/view.ts';

export function against(view: PlannerView): readonly Reason[] {
  return reasonsAgainstPatch(view, guardStop);
}

function guardStop(view: PlannerView): readonly Reason[] {
  const living = inPhase(view, 'crash-looping', 'waiting');
  return [
    ...guardSelfHealing(view),
    ...whereTrue(
      living,
      ({ facts }) => facts.stopKnowsCrashed !== true,
      'stop-unsafe',
      (members) => ({ of: 'stop-ends-lxcfs', members }),
    ),
    ...guardInstances(view),
  ];
}

/** Number of instances that `--instances stop` ends: those on serving members. Null when one could not be counted. */
export function instancesThatStop(view: PlannerView): number | null {
  if (view.input.instances === 'keep') return 0;
  let total = 0;
  for (const { instances } of inPhase(view, 'serving')) {
    if (instances === null) return null;
    total += instances;
  }
  return total;
}

function guardInstances(view: PlannerView): readonly Reason[] {
  const stops = instancesThatStop(view);
  if (stops === null) return [{ code: 'probe-incomplete', says: { of: 'instances-uncounted' } }];
  const { confirmStop } = view.input;
  return when(stops > 0 && confirmStop !== stops && confirmStop !== 'at-approval', 'confirm-stop', {
    of: 'confirm-stop',
    members: namesOf(inPhase(view, 'serving')),
    instances: stops,
  });
}
