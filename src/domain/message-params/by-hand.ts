import type { ClusterName, MemberName } from '../common/ids.ts';

/** An SQL update of the recorded API extension counts: the new count, the affected rows and their old counts. */
export interface CountUpdateParams {
  readonly target: number;
  readonly schema: number;
  readonly rowIds: readonly number[];
  readonly oldCounts: readonly number[];
}

export interface ManualRefreshParams {
  readonly members: readonly MemberName[];
  /** Null if no revision is known for this architecture. */
  readonly revision: string | null;
  /** Null if the architecture is unknown. */
  readonly architecture: string | null;
  /** If the installed snap is in devmode, snapd installs another revision only in devmode. */
  readonly isDevmode: boolean;
}

export type ManualCommandParams =
  /** Refresh these members to `version`. `roll-back` returns them to the track of the other members. */
  | {
      readonly of: 'roll-forward' | 'roll-back';
      readonly members: readonly MemberName[];
      readonly version: string;
      readonly refreshes: readonly ManualRefreshParams[];
    }
  | {
      readonly of: 'sql';
      readonly member: MemberName;
      /** Whether the statements must be run before any other step. */
      readonly isFirst: boolean;
      readonly statements: readonly CountUpdateParams[];
    }
  | { readonly of: 'remove-dead'; readonly dead: MemberName; readonly serving: MemberName }
  /** `isReset`: a unit has failed, and systemd will not start it until its failure count is reset. */
  | { readonly of: 'start'; readonly members: readonly MemberName[]; readonly isReset: boolean }
  /** End another installation's run, which locks the cluster until `until` (epoch ms). */
  | {
      readonly of: 'end-other-run';
      readonly installation: string;
      readonly run: string;
      readonly until: number;
      readonly cluster: ClusterName;
    };
