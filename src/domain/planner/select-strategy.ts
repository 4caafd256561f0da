/** Selects the recommended strategy and explains why each alternative is not possible. */
import { STRATEGIES, type Strategy } from '../enums/strategy-names.ts';
import { STRATEGY_RULES } from '../strategies/index.ts';
import type { PlannerContext } from '../strategies/shared/planner-context.ts';
import type { StrategyOption } from './planner-result.ts';

/**
 * Returns the strategy to use when the user names none. Stopping daemons or excluding a member is never selected
 * automatically.
 */
export function findRecommendedStrategy(context: PlannerContext): Strategy | null {
  const isEligible = (strategy: Strategy): boolean => {
    const { canAutoSelect, findBlockers } = STRATEGY_RULES[strategy];
    return canAutoSelect?.(context) === true && findBlockers(context).length === 0;
  };
  return STRATEGIES.find(isEligible) ?? null;
}

export function listAlternatives(context: PlannerContext, planned: Strategy | null): readonly StrategyOption[] {
  const others = STRATEGIES.filter(
    (strategy) => strategy !== planned && STRATEGY_RULES[strategy].isNotRecovery !== true,
  );
  return others.map((strategy) => {
    const [first] = STRATEGY_RULES[strategy].findBlockers(context);
    return { strategy, blocker: first?.says ?? null };
  });
}
