/** Preconditions of `patch-in-place`. */
import { memberNames } from '../../diagnosis/text.ts';
import { guardSelfHealing, findPatchBlockers } from '../shared/guard-patch.ts';
import { refuseMembersIf, refuseIf, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerContext } from '../shared/view.ts';

export function findPatchInPlaceBlockers(context: PlannerContext): readonly Reason[] {
  return findPatchBlockers(context, guardPhases);
}

function guardPhases(context: PlannerContext): readonly Reason[] {
  return [
    ...guardNoneOnline(context),
    ...guardSelfHealing(context),
    ...refuseIf(inPhase(context, 'crash-looping').length === 0, 'nobody-crash-loops', {
      of: 'nobody-loops',
      waiting: memberNames(inPhase(context, 'waiting')),
    }),
    ...refuseMembersIf(
      inPhase(context, 'crash-looping').length === 0 ? [] : inPhase(context, 'stopped'),
      () => true,
      'stop-unsafe',
      (members) => ({ of: 'one-file-not-enough', members }),
    ),
  ];
}

function guardNoneOnline(context: PlannerContext): readonly Reason[] {
  return refuseMembersIf(
    inPhase(context, 'serving'),
    () => true,
    'somebody-serves',
    (members) => ({ of: 'live-instead', members }),
  );
}
