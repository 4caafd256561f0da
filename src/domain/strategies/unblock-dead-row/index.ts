/**
 * The `unblock-dead-row` strategy (break-glass) applies when no member is online because one dead member's row in the
 * nodes table differs from all others. It changes that row. The guards prove only that the row is the cause. Only an
 * operator can know that the member will not return.
 *
 * The patch file is written to every surviving member. With one voter gone, the rest need each other for a majority,
 * and a member without its own file could exit during another member's transaction. The members may apply the file at
 * different times, and the statement's guard makes all but the first a no-op.
 */
import { buildCommonBinaryTargets } from '../shared/targets.ts';
import type { StrategyRules } from '../strategy.ts';
import { findUnblockDeadRowBlockers } from './preconditions.ts';
import { toSurvivorContext } from './dead.ts';
import { buildUnblockDeadRowEffects, buildExcludedMember } from './effects.ts';
import { buildUnblockDeadRowStages } from './stages.ts';

export const unblockDeadRow: StrategyRules = {
  findBlockers: findUnblockDeadRowBlockers,
  isBreakGlass: true,
  stages: buildUnblockDeadRowStages,
  targets: (context) => buildCommonBinaryTargets(toSurvivorContext(context)),
  effects: buildUnblockDeadRowEffects,
  excludedMember: buildExcludedMember,
};
