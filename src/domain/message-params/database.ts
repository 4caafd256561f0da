import type { MemberName } from '../common/ids.ts';

/**
 * The category of the error that a member logs when it cannot connect to a peer. `nobody` means that the connection was
 * refused.
 */
export type DialErrorKind = 'expired' | 'certificate' | 'forbidden' | 'names' | 'own-address' | 'network' | 'nobody';

export interface DatabaseFindingParams {
  'quorum-lost':
    | {
        /** Enough voters are running, but they cannot find a leader. */
        readonly of: 'apart';
        readonly running: readonly MemberName[];
        /** Null if the logs show no known dial error. */
        readonly trouble: DialErrorKind | null;
        /** The dial error on one line. Untrusted member output. */
        readonly said: string | null;
      }
    | {
        readonly of: 'missing';
        /** Voters that are stopped. */
        readonly stopped: readonly MemberName[];
        readonly unseen: readonly MemberName[];
        /** The number of voters known to be running. `needed` is the quorum size, and `voters` is the total. */
        readonly running: number;
        readonly needed: number;
        readonly voters: number;
        /**
         * A member that could continue without the lost voters. Null if starting the stopped voters restores quorum.
         */
        readonly survivor: MemberName | null;
      };
  'heartbeat-stale': {
    readonly ages: readonly { readonly member: MemberName; readonly ageMs: number }[];
    readonly thresholdS: number;
    readonly areOthersFresh: boolean;
    /** Whether a recent start explains the stale heartbeats. */
    readonly isStart: boolean;
  };
  'database-silent': {
    /** The database error on one line. Untrusted member output. */
    readonly said: string | null;
    readonly isDisk: boolean;
    /** Members with the spare role, whose copy of the database is not needed. */
    readonly spares: readonly MemberName[];
  };
}
