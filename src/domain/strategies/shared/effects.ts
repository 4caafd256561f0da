/**
 * Plan effects that several strategies share: the impact on instances, common warnings, and the row changes and
 * rollback of a patch file. These are structured values, which `src/messages/plans` formats.
 */
import { memberNames } from '../../diagnosis/text.ts';
import type { InstanceImpactParams, PlanWarningParams } from '../../message-params/plan.ts';
import { buildHealingWarnings } from './healing.ts';
import type { PlannerContext, ReachedMember } from './view.ts';

export function listRunningInstanceCounts(
  context: PlannerContext,
): Extract<InstanceImpactParams, { readonly code: 'kept' }>['running'] {
  return context.reached.map(({ member, instances }) => ({ member, count: instances }));
}

export function buildUntouchedInstances(context: PlannerContext): InstanceImpactParams {
  return { code: 'untouched', running: listRunningInstanceCounts(context), dead: null };
}

interface WarningOptions {
  /** LXD is stopped while its database is backed up. */
  readonly isStopped?: boolean;
  /** Members on which the plan sets a refresh hold and leaves it in place. */
  readonly heldFromNow?: readonly ReachedMember[];
}

export function buildCommonWarnings(
  context: PlannerContext,
  { isStopped = false, heldFromNow = [] }: WarningOptions = {},
): readonly PlanWarningParams[] {
  const unheld = context.reached.filter((member) => member.facts.snap?.held === false && !heldFromNow.includes(member));
  return [
    { code: 'starts' },
    ...(unheld.length === 0 ? [] : [{ code: 'unheld', members: memberNames(unheld) } as const]),
    { code: 'lower-refreshes' },
    ...buildHealingWarnings(context),
    ...(isStopped ? [] : [{ code: 'evidence-only' } as const]),
  ];
}
