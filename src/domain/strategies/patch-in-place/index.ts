/**
 * The `patch-in-place` strategy corrects the nodes table with a patch file that crash-looping members apply at their
 * next restart. No service is stopped. Other strategies apply if a member is online or stopped.
 *
 * The patch is written to every crash-looping member. LXD deletes the file before it commits, and members without a
 * file exit on the version check within the same second, so a single file is often lost together with the quorum. After
 * the first commit, the other copies match no rows.
 */
import { buildCommonBinaryTargets } from '../shared/targets.ts';
import type { StrategyRules } from '../strategy.ts';
import { findPatchInPlaceBlockers } from './preconditions.ts';
import { buildPatchInPlaceEffects } from './effects.ts';
import { buildPatchInPlaceStages } from './stages.ts';

export const patchInPlace: StrategyRules = {
  findBlockers: findPatchInPlaceBlockers,
  canAutoSelect: () => true,
  stages: buildPatchInPlaceStages,
  targets: buildCommonBinaryTargets,
  effects: buildPatchInPlaceEffects,
};
