/** The whole cluster to the LXD that lies ready on its members, as one act. */
import { movedTargets } from '../shared/move.ts';
import type { StrategyRules } from '../strategy.ts';
import { against } from './preconditions.ts';
import { effects, upgradeFacts } from './effects.ts';
import { stages } from './stages.ts';
import { requireStagedMove } from './target.ts';

export const upgrade: StrategyRules = {
  against,
  takesTarget: true,
  isNoRecovery: true,
  stages,
  targets: (view) => movedTargets(view, requireStagedMove(view)),
  effects,
  upgrade: upgradeFacts,
};
