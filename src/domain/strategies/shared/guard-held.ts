/** Refuses to plan while another Lockstep installation holds an unexpired lock on the cluster. */
import { findForeignLock } from '../../diagnosis/held.ts';
import type { ManualCommandParams } from '../../message-params/by-hand.ts';
import { refuseMembersIf, type Reason } from './reasons.ts';
import type { PlannerContext } from './view.ts';

export function guardForeignLocks(context: PlannerContext): readonly Reason[] {
  const locks = listForeignLocks(context);
  return [
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => findForeignLock(facts.marker) !== null,
      'held-elsewhere',
      (members) => ({ of: 'held', members, markers: locks }),
    ),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.marker?.kind === 'unreadable',
      'marker-unreadable',
      (members) => ({ of: 'no-marker', members }),
    ),
  ];
}

export function buildManualUnlock(context: PlannerContext): ManualCommandParams | null {
  const locks = listForeignLocks(context);
  const [first] = locks;
  if (first === undefined) return null;
  const { installation, run } = first;
  const until = Math.max(...locks.map((one) => one.until));
  return { of: 'end-other-run', installation, run, until, cluster: context.input.cluster.name };
}

function listForeignLocks(context: PlannerContext): readonly NonNullable<ReturnType<typeof findForeignLock>>[] {
  return context.reached.flatMap(({ facts }) => findForeignLock(facts.marker) ?? []);
}
