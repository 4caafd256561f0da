/** What a person can type on the members, with the numbers of this cluster. */
import type { ClusterName, MemberName } from '../common/ids.ts';

/** Recorded numbers of API extensions, in which rows they change, and from what. */
export interface Statement {
  readonly target: number;
  readonly schema: number;
  readonly rowIds: readonly number[];
  readonly oldCounts: readonly number[];
}

export interface Refresh {
  readonly members: readonly MemberName[];
  /** Null when none is known for this architecture. */
  readonly revision: string | null;
  /** Null when that is not known either. */
  readonly architecture: string | null;
  /** Of a snap in devmode snapd gives another revision in devmode alone. */
  readonly isDevmode: boolean;
}

export type ByHand =
  /** Back: to the track of the others. */
  | {
      readonly of: 'roll-forward' | 'roll-back';
      readonly members: readonly MemberName[];
      readonly version: string;
      readonly refreshes: readonly Refresh[];
    }
  | {
      readonly of: 'sql';
      readonly member: MemberName;
      /** Before anything else. */
      readonly isFirst: boolean;
      readonly statements: readonly Statement[];
    }
  | { readonly of: 'remove-dead'; readonly dead: MemberName; readonly serving: MemberName }
  /** `isReset`: systemd has given one of them up, and does not start it before its count of failures is forgotten. */
  | { readonly of: 'start'; readonly members: readonly MemberName[]; readonly isReset: boolean }
  /** Another installation's run, which holds the cluster until then, ms UTC. */
  | {
      readonly of: 'end-other-run';
      readonly installation: string;
      readonly run: string;
      readonly until: number;
      readonly cluster: ClusterName;
    };
