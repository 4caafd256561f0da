/** Why an approved plan is not the one for the cluster any more. */
import type { MemberName } from '../common/ids.ts';
import type { StepCall } from '../plan/step.ts';
import type { Strategy } from '../strategies/index.ts';
import type { ChangedFact } from '../plan/plan-facts.ts';
import type { RefusalSays } from './refusals/index.ts';

export type ChangedSays =
  | ({ readonly of: 'other-fact' } & ChangedFact)
  /** As an older Lockstep kept one: in words. */
  | { readonly of: 'fact'; readonly name: string; readonly was: string; readonly is: string }
  | { readonly of: 'refused'; readonly says: RefusalSays }
  /** What it would do besides, and what it would not do any more. */
  | {
      readonly of: 'added' | 'gone';
      readonly strategy: Strategy;
      readonly call: StepCall;
      readonly member: MemberName;
    };
