/** The `planned-downgrade` strategy downgrades the whole cluster to a version that the operator specifies. */
import { buildVersionChangeTargets, requireVersionChange } from '../shared/move.ts';
import { buildVersionChangeEffects } from '../shared/move-effects.ts';
import { buildVersionChangeStages } from '../shared/move-stages.ts';
import type { StrategyRules } from '../strategy.ts';
import { findPlannedDowngradeBlockers } from './preconditions.ts';

export const plannedDowngrade: StrategyRules = {
  findBlockers: findPlannedDowngradeBlockers,
  acceptsTarget: true,
  stages: (context) => buildVersionChangeStages(context, requireVersionChange(context), { hold: true }),
  targets: (context) => buildVersionChangeTargets(context, requireVersionChange(context)),
  effects: (context) => buildVersionChangeEffects(context, requireVersionChange(context)),
};
