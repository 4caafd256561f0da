/** The `planned-downgrade` strategy downgrades the whole cluster to a version that the operator specifies. */
import { guardMembers } from '../shared/guard-members.ts';
import { guardVersionChange } from '../shared/guard-version-change.ts';
import { guardCounts, guardLatentSkew } from '../shared/guard-versions.ts';
import { buildVersionChangeEffects } from './version-change-effects.ts';
import { buildVersionChangeStages } from '../shared/version-change-stages.ts';
import {
  buildVersionChangeTargets,
  requireVersionChange,
  resolveVersionChange,
  type VersionChange,
} from '../shared/version-change.ts';
import { notApplicable, refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import type { PlannerContext } from '../shared/planner-context.ts';
import { isAnyOutage } from '../shared/plan-stops.ts';
import type { ProcedureRules } from '../procedure.ts';
import { STRATEGY_DEFAULTS } from '../shared/targets.ts';

export const plannedDowngrade: ProcedureRules<'planned-downgrade'> = {
  ...STRATEGY_DEFAULTS,
  requires: () => ['hasSnapd'],
  findBlockers: findPlannedDowngradeBlockers,
  acceptsTarget: true,
  stages: (context) => buildVersionChangeStages(context, requireVersionChange(context), { hold: true }),
  declaresOutage: isAnyOutage,
  targets: (context) => buildVersionChangeTargets(context, requireVersionChange(context)),
  effects: (context) => buildVersionChangeEffects(context, requireVersionChange(context)),
};

function findPlannedDowngradeBlockers(context: PlannerContext): readonly Reason[] {
  const { to, cluster } = context.input;
  if (to === undefined || to === null) return [notApplicable({ of: 'no-target-named', cluster: cluster.name })];
  const result = resolveVersionChange(context);
  const common = [...guardMembers(context), ...guardLatentSkew(context), ...guardCounts(context)];
  if (result.kind === 'unknown') {
    return dedupeReasons([...common, { code: 'unknown-version', says: result.reason }]);
  }
  const { change } = result;
  return dedupeReasons([
    ...common,
    ...guardIsDowngrade(context, change),
    ...refuseIf(change.target.hasFix === null, 'unknown-version', { of: 'fix-unknown' }),
    ...refuseIf(change.rowFix === 'stuck', 'somebody-serves', { of: 'rows-stuck' }),
    ...guardVersionChange(context, change),
  ]);
}

function guardIsDowngrade(context: PlannerContext, { target, changing, rowsAhead }: VersionChange): readonly Reason[] {
  if (changing.length === 0) {
    return rowsAhead.length === 0
      ? [{ code: 'in-step', says: { of: 'build-already' } }]
      : [notApplicable({ of: 'rows-only' })];
  }
  const highest = Math.max(...context.reached.map(({ installed }) => installed?.extensions ?? 0));
  return refuseIf(rowsAhead.length === 0 && target.extensions >= highest, 'strategy-not-available', {
    of: 'not-lower',
    extensions: target.extensions,
  });
}
