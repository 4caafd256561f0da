/**
 * The `align-revision` strategy brings members with different LXD binaries to one build. It is refused if the nodes
 * table would also need a patch file, which is the job of other strategies.
 */
import { guardMembers } from '../shared/guard-members.ts';
import { guardVersionChange } from '../shared/guard-version-change.ts';
import { guardCounts, guardLatentSkew } from '../shared/guard-versions.ts';
import { buildVersionChangeEffects } from './version-change-effects.ts';
import { buildVersionChangeStages } from '../shared/version-change-stages.ts';
import { buildVersionChangeTargets, requireVersionChange, resolveVersionChange } from '../shared/version-change.ts';
import { notApplicable, refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import type { PlannerContext } from '../shared/planner-context.ts';
import { isAnyOutage } from '../shared/plan-stops.ts';
import type { ProcedureRules } from '../procedure.ts';
import { STRATEGY_DEFAULTS } from '../shared/targets.ts';
import { alignRevisionByHand } from './by-hand.ts';

export const alignRevision: ProcedureRules<'align-revision'> = {
  ...STRATEGY_DEFAULTS,
  requires: () => ['hasSnapd'],
  findBlockers: findAlignRevisionBlockers,
  canAutoSelect: () => true,
  acceptsTarget: true,
  byHand: alignRevisionByHand,
  stages: (context) => buildVersionChangeStages(context, requireVersionChange(context)),
  declaresOutage: isAnyOutage,
  targets: (context) => buildVersionChangeTargets(context, requireVersionChange(context)),
  effects: (context) => buildVersionChangeEffects(context, requireVersionChange(context)),
};

function findAlignRevisionBlockers(context: PlannerContext): readonly Reason[] {
  const { to } = context.input;
  if (context.binary !== null) return [notApplicable({ of: 'same-already' })];
  const result = resolveVersionChange(context);
  const common = [...guardMembers(context), ...guardLatentSkew(context), ...guardCounts(context)];
  if (result.kind === 'unknown') {
    const isMixed = (to === undefined || to === null) && result.reason.of !== 'nobody-measured';
    const code = isMixed ? 'mixed-binaries' : 'unknown-version';
    return dedupeReasons([...common, { code, says: result.reason }]);
  }
  const { change } = result;
  return dedupeReasons([
    ...common,
    ...refuseIf(change.rowFix === 'patch' || change.rowFix === 'stuck', 'roll-forward', {
      of: 'rows-above',
      rows: change.rowsAhead.map(({ name }) => name),
      extensions: change.target.extensions,
    }),
    ...guardVersionChange(context, change),
  ]);
}
