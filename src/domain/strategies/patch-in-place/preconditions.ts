/** Members that crash-loop read a patch file by themselves; where somebody serves or is stopped there is another way. */
import { namesOf } from '../../diagnosis/text.ts';
import { guardSelfHealing, reasonsAgainstPatch } from '../shared/guard-patch.ts';
import { whereTrue, when, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerView } from '../shared/view.ts';

export function against(view: PlannerView): readonly Reason[] {
  return reasonsAgainstPatch(view, guardPhases);
}

function guardPhases(view: PlannerView): readonly Reason[] {
  return [
    ...guardServing(view),
    ...guardSelfHealing(view),
    ...when(inPhase(view, 'crash-looping').length === 0, 'nobody-crash-loops', {
      of: 'nobody-loops',
      waiting: namesOf(inPhase(view, 'waiting')),
    }),
    ...whereTrue(
      inPhase(view, 'crash-looping').length === 0 ? [] : inPhase(view, 'stopped'),
      () => true,
      'stop-unsafe',
      (members) => ({ of: 'one-file-not-enough', members }),
    ),
  ];
}

function guardServing(view: PlannerView): readonly Reason[] {
  return whereTrue(
    inPhase(view, 'serving'),
    () => true,
    'somebody-serves',
    (members) => ({ of: 'live-instead', members }),
  );
}
