/**
 * The `rollback` strategy undoes a run that wrote a patch file. If LXD has not consumed the file, the rollback only
 * removes it, which has no impact on the cluster. Otherwise it removes any remaining copies and upgrades all members
 * together to the previous build, subject to the guards of any version change. It runs no SQL, because the inverse
 * statement would recreate the deadlock.
 */
import type { StrategyRules } from '../strategy.ts';
import { findRollbackBlockers } from './preconditions.ts';
import { buildRollbackEffects } from './effects.ts';
import { buildRollbackTargets } from './targets.ts';
import { buildRollbackStages } from './stages.ts';
import { findPreviouslyExcluded } from './undo.ts';

export const rollback: StrategyRules = {
  findBlockers: findRollbackBlockers,
  stages: buildRollbackStages,
  targets: buildRollbackTargets,
  effects: buildRollbackEffects,
  excludedMember: findPreviouslyExcluded,
};
