/** Why somebody may not, or not now, as values. `src/messages/access.ts` has the sentences. */
import type { ClusterName } from '../common/ids.ts';
import type { ChangeWindow } from '../observation/cluster.ts';
import type { Strategy } from '../strategies/index.ts';

export type AccessSays =
  /** `nobody`: the configuration names nobody for it. */
  | {
      readonly of: 'no-role';
      readonly role: 'viewer' | 'operator' | 'approver';
      readonly cluster: ClusterName;
      readonly nobody: boolean;
    }
  | { readonly of: 'not-for-glass'; readonly cluster: ClusterName }
  /** Asked for the run: `word` stands for what Lockstep did not see. `nobody`: nobody else is named. */
  | { readonly of: 'own'; readonly what: 'plan' | 'word'; readonly nobody: boolean }
  | { readonly of: 'console'; readonly cluster: ClusterName }
  | { readonly of: 'takes-glass'; readonly what: Strategy | 'take-over' }
  | { readonly of: 'window'; readonly cluster: ClusterName; readonly window: ChangeWindow };

/** Why an approval that was given counts for nothing now. */
export type LapsedWhy = 'same-person' | 'requester' | 'console' | 'no-approver' | 'not-for-glass' | 'unconfirmed';

export interface LapsedSays {
  /** Who gave it, as described. */
  readonly by: string;
  readonly why: LapsedWhy;
  readonly cluster: ClusterName;
}

export interface CountSays {
  readonly lapsed: readonly LapsedSays[];
  readonly counting: number;
  readonly required: number;
}
