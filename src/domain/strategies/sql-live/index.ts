/** Correcting rows in the live database, where somebody serves. */
import { sqlByHand } from '../shared/by-hand.ts';
import type { StrategyRules } from '../strategy.ts';
import { against } from './preconditions.ts';
import { effects } from './effects.ts';
import { targets } from './targets.ts';
import { stages } from './stages.ts';

export const sqlLive: StrategyRules = {
  against,
  mayBeChosen: () => true,
  stages,
  targets,
  effects,
  leavesServing: true,
  byHand: sqlByHand,
};
