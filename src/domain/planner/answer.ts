/** What the planner answers, as values. `src/messages/planned.ts` has the sentences. */
import type { FindingWay } from '../finding/finding.ts';
import type { ClusterName } from '../common/ids.ts';
import type { Plan } from '../plan/plan.ts';
import type { RefusalCode } from '../plan/refusal.ts';
import type { Strategy } from '../strategies/index.ts';
import type { RefusalSays } from '../message-params/refusals/index.ts';
import type { Reason } from '../strategies/shared/reasons.ts';

export interface Next {
  readonly way: FindingWay;
  /** The way of a finding, which says it in the same words. */
  readonly isFound: boolean;
}

export interface Choice {
  readonly strategy: Strategy;
  /** Null where it could be planned now. */
  readonly against: RefusalSays | null;
}

export type Answer =
  | {
      readonly kind: 'plan';
      readonly plan: Plan;
      readonly recommended: boolean;
      readonly alternatives: readonly Choice[];
    }
  | {
      readonly kind: 'refusal';
      readonly cluster: ClusterName;
      readonly reasons: readonly Reason[];
      readonly next: Next;
      readonly alternatives: readonly Choice[];
    };

/** Empty for a plan. */
export function refusalCodesOf(answer: Answer): readonly RefusalCode[] {
  return answer.kind === 'refusal' ? answer.reasons.map(({ code }) => code) : [];
}
