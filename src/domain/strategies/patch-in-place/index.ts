/** Correcting rows by a file that a member in a crash loop reads at its next start. */
import { equalTargets } from '../shared/targets.ts';
import type { StrategyRules } from '../strategy.ts';
import { against } from './preconditions.ts';
import { effects } from './effects.ts';
import { stages } from './stages.ts';

export const patchInPlace: StrategyRules = { against, mayBeChosen: () => true, stages, targets: equalTargets, effects };
