/**
 * The `align-revision` strategy brings members with different LXD binaries to one build. It is refused if the nodes
 * table would also need a patch file, which is the job of other strategies.
 */
import { buildManualRollForward } from '../shared/by-hand.ts';
import { buildVersionChangeTargets, requireVersionChange } from '../shared/move.ts';
import { buildVersionChangeEffects } from '../shared/move-effects.ts';
import { buildVersionChangeStages } from '../shared/move-stages.ts';
import type { StrategyRules } from '../strategy.ts';
import { findAlignRevisionBlockers } from './preconditions.ts';

export const alignRevision: StrategyRules = {
  findBlockers: findAlignRevisionBlockers,
  canAutoSelect: () => true,
  acceptsTarget: true,
  stages: (context) => buildVersionChangeStages(context, requireVersionChange(context)),
  targets: (context) => buildVersionChangeTargets(context, requireVersionChange(context)),
  effects: (context) => buildVersionChangeEffects(context, requireVersionChange(context)),
  manualCommands: buildManualRollForward,
};
