/** Why an approved plan no longer matches the cluster. */
import type { MemberName } from '../common/ids.ts';
import type { StepParams } from '../plan/step.ts';
import type { Strategy } from '../strategies/index.ts';
import type { ChangedFact } from '../plan/plan-facts.ts';
import type { RefusalParams } from './refusals/index.ts';

export type PlanChangeParams =
  | ({ readonly of: 'other-fact' } & ChangedFact)
  /** Legacy format: older Lockstep versions stored the changed fact as text. */
  | { readonly of: 'fact'; readonly name: string; readonly was: string; readonly is: string }
  | { readonly of: 'refused'; readonly says: RefusalParams }
  /** A step that a new plan would add (`added`) or drop (`gone`). */
  | {
      readonly of: 'added' | 'gone';
      readonly strategy: Strategy;
      readonly call: StepParams;
      readonly member: MemberName;
    };
