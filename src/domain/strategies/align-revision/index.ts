/** Bringing the members that differ to one build. */
import { rollForwardByHand } from '../shared/by-hand.ts';
import { movedTargets, requireMove } from '../shared/move.ts';
import { moveEffects } from '../shared/move-effects.ts';
import { moveStages } from '../shared/move-stages.ts';
import type { StrategyRules } from '../strategy.ts';
import { against } from './preconditions.ts';

export const alignRevision: StrategyRules = {
  against,
  mayBeChosen: () => true,
  takesTarget: true,
  stages: (view) => moveStages(view, requireMove(view)),
  targets: (view) => movedTargets(view, requireMove(view)),
  effects: (view) => moveEffects(view, requireMove(view)),
  byHand: rollForwardByHand,
};
