/** Which strategy is right now, and why each of the others is not possible. */
import { STRATEGIES, type Strategy, RULES } from '../strategies/index.ts';
import type { PlannerView } from '../strategies/shared/view.ts';
import type { Choice } from './answer.ts';

/** What would be planned with no strategy named: stopping daemons and giving a member up is never chosen for somebody. */
export function recommendedOf(view: PlannerView): Strategy | null {
  const fits = (strategy: Strategy): boolean => {
    const { mayBeChosen, against } = RULES[strategy];
    return mayBeChosen?.(view) === true && against(view).length === 0;
  };
  return STRATEGIES.find(fits) ?? null;
}

export function alternativesTo(view: PlannerView, planned: Strategy | null): readonly Choice[] {
  const others = STRATEGIES.filter((strategy) => strategy !== planned && RULES[strategy].isNoRecovery !== true);
  return others.map((strategy) => {
    const [first] = RULES[strategy].against(view);
    return { strategy, against: first?.says ?? null };
  });
}
