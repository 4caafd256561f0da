/** Explains why each alternative to a planned strategy is not possible. */
import { isRecovery, STRATEGIES, type Strategy } from '../domain/common/strategy-names.ts';
import { findStrategyBlockers } from '../procedures/select-strategy.ts';
import type { PlannerContext } from '../procedures/shared/planner-context.ts';
import type { StrategyOption } from './planner-result.ts';

export function listAlternatives(context: PlannerContext, planned: Strategy | null): readonly StrategyOption[] {
  return STRATEGIES.filter(isRecovery)
    .filter((strategy) => strategy !== planned)
    .map((strategy) => ({
      strategy,
      blocker: findStrategyBlockers(context, strategy)[0]?.says ?? null,
    }));
}
