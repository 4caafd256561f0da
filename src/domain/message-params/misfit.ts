/** Why the remaining steps of a partly executed plan do not fit the cluster. `src/messages/changed.ts` has the sentences. */
import type { MemberName } from '../common/ids.ts';
import type { ChangedFact } from '../plan/plan-facts.ts';

export type MisfitSays =
  | ({ readonly of: 'fact' } & ChangedFact)
  | { readonly of: 'unreachable' | 'unknown-build'; readonly member: MemberName }
  | { readonly of: 'revision'; readonly member: MemberName; readonly expected: string; readonly found: string }
  | { readonly of: 'extensions'; readonly member: MemberName; readonly expected: number; readonly found: number }
  | { readonly of: 'serving'; readonly member: MemberName }
  | { readonly of: 'rows-changed' | 'rows-unknown' };
