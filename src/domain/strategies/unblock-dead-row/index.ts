/** Break-glass: nobody serves because the row of one member that is gone differs from all others, and that row is changed. */
import { equalTargets } from '../shared/targets.ts';
import type { StrategyRules } from '../strategy.ts';
import { against } from './preconditions.ts';
import { deadRowView } from './dead.ts';
import { effects, givenUpIn } from './effects.ts';
import { stages } from './stages.ts';

export const unblockDeadRow: StrategyRules = {
  against,
  isBreakGlass: true,
  stages,
  targets: (view) => equalTargets(deadRowView(view)),
  effects,
  givenUp: givenUpIn,
};
