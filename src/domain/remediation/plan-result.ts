/** What the planner answers to a request. */
import type { Alternative, Plan } from '../plan/plan.ts';
import type { Refusal } from './refusal.ts';

export type PlanResult =
  | {
      readonly kind: 'plan';
      readonly plan: Plan;
      readonly recommended: boolean;
      readonly alternatives: readonly Alternative[];
    }
  | {
      readonly kind: 'refusal';
      readonly refusal: Refusal;
      readonly alternatives: readonly Alternative[];
    };
