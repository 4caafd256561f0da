/**
 * The `stop-patch-start` strategy follows the classic runbook: stop every daemon, write the patch file to all members,
 * and start them together. Every daemon must be safe to stop. Online members lose their API temporarily. With
 * `--instances stop`, their instances are shut down too and must be counted first.
 */
import { buildCommonBinaryTargets } from '../shared/targets.ts';
import { inPhase } from '../shared/view.ts';
import type { StrategyRules } from '../strategy.ts';
import { findStopPatchStartBlockers } from './preconditions.ts';
import { buildStopPatchStartEffects } from './effects.ts';
import { buildStopPatchStartStages } from './stages.ts';

export const stopPatchStart: StrategyRules = {
  findBlockers: findStopPatchStartBlockers,
  /** Selected automatically only if all members are already stopped. Lockstep never stops a daemon unless asked to. */
  canAutoSelect: (context) => inPhase(context, 'stopped').length === context.members.length,
  canStopInstances: true,
  stages: buildStopPatchStartStages,
  targets: buildCommonBinaryTargets,
  effects: buildStopPatchStartEffects,
};
