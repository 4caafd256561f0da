/**
 * Undoing a run that wrote a patch (recovery rules, "Rollback"). While LXD has not taken the file: remove it. Afterwards: all members
 * forward together to the build of before, without SQL, since the inverse statement would recreate the deadlock.
 */
import type { StrategyRules } from '../strategy.ts';
import { against } from './preconditions.ts';
import { effects } from './effects.ts';
import { targets } from './targets.ts';
import { stages } from './stages.ts';
import { givenUpBefore } from './undo.ts';

export const rollback: StrategyRules = { against, stages, targets, effects, givenUp: givenUpBefore };
