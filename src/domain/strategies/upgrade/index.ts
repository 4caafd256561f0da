/** The `upgrade` strategy moves the whole cluster to the LXD version that is staged on its members, in a single run. */
import { buildVersionChangeTargets } from '../shared/version-change.ts';
import type { StrategyRules } from '../strategy.ts';
import { findUpgradeBlockers } from './preconditions.ts';
import { buildUpgradeEffects, buildUpgradeFacts } from './effects.ts';
import { buildUpgradeStages } from './stages.ts';
import { requireStagedChange } from './target.ts';

export const upgrade: StrategyRules = {
  findBlockers: findUpgradeBlockers,
  acceptsTarget: true,
  isNotRecovery: true,
  stages: buildUpgradeStages,
  targets: (context) => buildVersionChangeTargets(context, requireStagedChange(context)),
  effects: buildUpgradeEffects,
  upgrade: buildUpgradeFacts,
};
