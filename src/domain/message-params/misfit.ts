/** Why the remaining steps of a partially executed plan no longer match the cluster. */
import type { MemberName } from '../common/ids.ts';
import type { ChangedFact } from '../plan/plan-facts.ts';

export type StepMismatchParams =
  | ({ readonly of: 'fact' } & ChangedFact)
  | { readonly of: 'unreachable' | 'unknown-build'; readonly member: MemberName }
  | { readonly of: 'revision'; readonly member: MemberName; readonly expected: string; readonly found: string }
  | { readonly of: 'extensions'; readonly member: MemberName; readonly expected: number; readonly found: number }
  | { readonly of: 'serving'; readonly member: MemberName }
  | { readonly of: 'rows-changed' | 'rows-unknown' };
