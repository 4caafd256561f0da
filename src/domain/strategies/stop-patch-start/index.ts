/** The classical runbook: stop every daemon, correct the rows by a file, start them together. */
import { equalTargets } from '../shared/targets.ts';
import { inPhase } from '../shared/view.ts';
import type { StrategyRules } from '../strategy.ts';
import { against } from './preconditions.ts';
import { effects } from './effects.ts';
import { stages } from './stages.ts';

export const stopPatchStart: StrategyRules = {
  against,
  /** Stopping a daemon is never chosen for somebody. */
  mayBeChosen: (view) => inPhase(view, 'stopped').length === view.members.length,
  heedsInstances: true,
  stages,
  targets: equalTargets,
  effects,
};
