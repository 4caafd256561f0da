/** What a person has to know before approving, as far as several strategies say it. Values; `src/messages/plans` makes the sentences. */
import { namesOf } from '../../diagnosis/text.ts';
import type { InstancesSays, WarningSays } from '../../message-params/plan.ts';
import { healingWarnings } from './healing.ts';
import type { PlannerView, ReachedMember } from './view.ts';

export function runningOn(view: PlannerView): Extract<InstancesSays, { readonly code: 'kept' }>['running'] {
  return view.reached.map(({ member, instances }) => ({ member, count: instances }));
}

export function untouched(view: PlannerView): InstancesSays {
  return { code: 'untouched', running: runningOn(view), dead: null };
}

interface Circumstances {
  /** LXD is stopped while its database is backed up. */
  readonly isStopped?: boolean;
  /** Members that get a hold on refreshes and keep it. */
  readonly heldFromNow?: readonly ReachedMember[];
}

export function warningsOf(
  view: PlannerView,
  { isStopped = false, heldFromNow = [] }: Circumstances = {},
): readonly WarningSays[] {
  const unheld = view.reached.filter((member) => member.facts.snap?.held === false && !heldFromNow.includes(member));
  return [
    { code: 'starts' },
    ...(unheld.length === 0 ? [] : [{ code: 'unheld', members: namesOf(unheld) } as const]),
    { code: 'lower-refreshes' },
    ...healingWarnings(view),
    ...(isStopped ? [] : [{ code: 'evidence-only' } as const]),
  ];
}
