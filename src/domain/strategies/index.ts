/** Every strategy, in the order in which they are offered. Of several that could be planned, the first is recommended. */
import { alignRevision } from './align-revision/index.ts';
import { patchInPlace } from './patch-in-place/index.ts';
import { plannedDowngrade } from './planned-downgrade/index.ts';
import { rollback } from './rollback/index.ts';
import { sqlLive } from './sql-live/index.ts';
import { stopPatchStart } from './stop-patch-start/index.ts';
import type { StrategyRules } from './strategy.ts';
import { unblockDeadRow } from './unblock-dead-row/index.ts';
import { upgrade } from './upgrade/index.ts';

export const RULES = {
  'sql-live': sqlLive,
  'patch-in-place': patchInPlace,
  'stop-patch-start': stopPatchStart,
  'align-revision': alignRevision,
  'planned-downgrade': plannedDowngrade,
  rollback,
  'unblock-dead-row': unblockDeadRow,
  upgrade,
} as const satisfies Record<string, StrategyRules>;

export type Strategy = keyof typeof RULES;

export const STRATEGIES: readonly Strategy[] = Object.keys(RULES).filter(isStrategy);

/** A stored run may have the strategy of a later Lockstep. */
export function isStrategy(name: string): name is Strategy {
  return Object.hasOwn(RULES, name);
}

export function isBreakGlass(strategy: Strategy): boolean {
  return isStrategy(strategy) && RULES[strategy].isBreakGlass === true;
}
