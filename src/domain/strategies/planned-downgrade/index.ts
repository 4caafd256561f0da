/** Taking the whole cluster lower, to the version that was named. */
import { movedTargets, requireMove } from '../shared/move.ts';
import { moveEffects } from '../shared/move-effects.ts';
import { moveStages } from '../shared/move-stages.ts';
import type { StrategyRules } from '../strategy.ts';
import { against } from './preconditions.ts';

export const plannedDowngrade: StrategyRules = {
  against,
  takesTarget: true,
  stages: (view) => moveStages(view, requireMove(view), { hold: true }),
  targets: (view) => movedTargets(view, requireMove(view)),
  effects: (view) => moveEffects(view, requireMove(view)),
};
