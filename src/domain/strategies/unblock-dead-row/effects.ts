/** The impact of changing a dead member's row, including the required follow-up for that member. */
import { memberNames } from '../../diagnosis/text.ts';
import type { ExcludedMember, PlanEffects } from '../../plan/effects.ts';
import { listRunningInstanceCounts, buildCommonWarnings } from '../shared/effects.ts';
import { findHealingThreshold } from '../shared/healing.ts';
import type { PlannerContext } from '../shared/view.ts';
import { toSurvivorContext, raisesDeadRow, requireDeadMember } from './dead.ts';

export function buildUnblockDeadRowEffects(fullContext: PlannerContext): PlanEffects {
  const context = toSurvivorContext(fullContext);
  const { member: dead, row, binary } = requireDeadMember(context);
  return {
    outage: { code: 'without-dead', down: memberNames(context.reached), dead },
    instances: { code: 'untouched', running: listRunningInstanceCounts(fullContext), dead },
    instancesStopped: 0,
    irreversible: [
      { code: 'dead-row', member: dead, from: row.apiExtensions, to: binary.extensions },
      { code: 'follow-up' },
    ],
    rollback: { code: 'dead-row', dead },
    warnings: [
      { code: 'maybe-alive', dead },
      ...(findHealingThreshold(context) === null ? [] : [{ code: 'healed-elsewhere', dead } as const]),
      ...buildCommonWarnings(fullContext),
    ],
  };
}

export function buildExcludedMember(fullContext: PlannerContext): ExcludedMember {
  const context = toSurvivorContext(fullContext);
  const { member, row, binary } = requireDeadMember(context);
  return {
    member,
    rowId: row.id,
    extensions: binary.extensions,
    followUp: {
      code: 'remove-or-match',
      living: memberNames(context.reached),
      version: binary.version,
      records: raisesDeadRow(context) ? null : row.apiExtensions,
    },
  };
}
