/** Message params for denied actions and invalidated approvals. The messages are in `src/messages`. */
import type { RunType } from '../common/operation-names.ts';
import type { ClusterName } from '../common/ids.ts';
import type { Platform } from '../common/person.ts';
import type { ChangeWindow } from '../observation/cluster-config.ts';

/** What `people` lacks before a person can be told from the users of other platforms. */
export interface MissingLink {
  /** The person's known accounts. */
  readonly accounts: readonly string[];
  /** The platforms whose users could be that person. */
  readonly platforms: readonly Platform[];
  /** Those of `platforms` on which the person's own account is unknown. */
  readonly unknown: readonly Platform[];
  /** The only known account is one such as root, which several people can use. */
  readonly isShared: boolean;
}

export type AccessDenialParams =
  /** The user lacks the role. `nobody`: the configuration assigns the role to no one. */
  | {
      readonly of: 'no-role';
      readonly role: 'viewer' | 'operator' | 'approver' | 'operator-or-approver';
      readonly cluster: ClusterName;
      readonly nobody: boolean;
    }
  | { readonly of: 'not-for-glass'; readonly cluster: ClusterName }
  /**
   * The user requested the run, and so cannot approve it (`plan`) or mark a step as done (`word`). `nobody`: no other
   * approver is configured.
   */
  | { readonly of: 'own'; readonly what: 'plan' | 'word'; readonly nobody: boolean }
  /** The user's `account` could belong to the requester or to an earlier approver. */
  | {
      readonly of: 'unlinked';
      readonly other: 'requester' | 'approver';
      readonly account: string;
      readonly link: MissingLink;
    }
  | { readonly of: 'shared-account'; readonly account: string }
  | { readonly of: 'console'; readonly cluster: ClusterName }
  | { readonly of: 'takes-glass'; readonly what: RunType | 'take-over' }
  | { readonly of: 'window'; readonly cluster: ClusterName; readonly window: ChangeWindow };

/** Why an earlier approval is no longer valid. */
export type InvalidationReason =
  | 'same-person'
  | 'requester'
  | 'unlinked'
  | 'console'
  | 'no-approver'
  | 'not-for-glass'
  | 'unconfirmed';

export interface InvalidApprovalParams {
  /** Display name of the approver. */
  readonly by: string;
  readonly why: InvalidationReason;
  readonly cluster: ClusterName;
}

export interface ApprovalCountParams {
  readonly lapsed: readonly InvalidApprovalParams[];
  readonly counting: number;
  readonly required: number;
}
