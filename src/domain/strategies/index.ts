/**
 * Registry of all strategies, in order of preference. If several can be selected automatically, the first is
 * recommended.
 */
import { alignRevision } from './align-revision/index.ts';
import { patchInPlace } from './patch-in-place/index.ts';
import { plannedDowngrade } from './planned-downgrade/index.ts';
import { rollback } from './rollback/index.ts';
import { sqlLive } from './sql-live/index.ts';
import { stopPatchStart } from './stop-patch-start/index.ts';
import type { StrategyRules } from './strategy.ts';
import { unblockDeadRow } from './unblock-dead-row/index.ts';
import { upgrade } from './upgrade/index.ts';

export const STRATEGY_RULES = {
  'sql-live': sqlLive,
  'patch-in-place': patchInPlace,
  'stop-patch-start': stopPatchStart,
  'align-revision': alignRevision,
  'planned-downgrade': plannedDowngrade,
  rollback,
  'unblock-dead-row': unblockDeadRow,
  upgrade,
} as const satisfies Record<string, StrategyRules>;

export type Strategy = keyof typeof STRATEGY_RULES;

export const STRATEGIES: readonly Strategy[] = Object.keys(STRATEGY_RULES).filter(isStrategy);

/** Whether this version knows the strategy. A stored run may use one from a newer Lockstep. */
export function isStrategy(name: string): name is Strategy {
  return Object.hasOwn(STRATEGY_RULES, name);
}

export function isBreakGlass(strategy: Strategy): boolean {
  return isStrategy(strategy) && STRATEGY_RULES[strategy].isBreakGlass === true;
}
