/** What findings about the cluster's database as a whole say. */
import type { MemberName } from '../common/ids.ts';

/** Why a member can't talk to another one, by what it logs when it dials it. */
export type DialTrouble = 'expired' | 'certificate' | 'forbidden' | 'names' | 'own-address' | 'network' | 'nobody';

export interface DatabaseSays {
  'quorum-lost':
    | {
        /** Enough voters run, and they find no leader. */
        readonly of: 'apart';
        readonly running: readonly MemberName[];
        /** Null when their logs don't tell. */
        readonly trouble: DialTrouble | null;
        /** A member's own text, one line. */
        readonly said: string | null;
      }
    | {
        readonly of: 'missing';
        /** Voters that are stopped. */
        readonly stopped: readonly MemberName[];
        readonly unseen: readonly MemberName[];
        /** Voters known to run, voters that have to, and all of them. */
        readonly running: number;
        readonly needed: number;
        readonly voters: number;
        /** Who could go on without the lost ones; null where it is enough to start those that are stopped. */
        readonly survivor: MemberName | null;
      };
  'heartbeat-stale': {
    readonly ages: readonly { readonly member: MemberName; readonly ageMs: number }[];
    readonly thresholdS: number;
    readonly areOthersFresh: boolean;
    /** A start explains it. */
    readonly isStart: boolean;
  };
  'database-silent': {
    /** A member's own text, one line. */
    readonly said: string | null;
    readonly isDisk: boolean;
    /** Members whose copy of the database is not needed. */
    readonly spares: readonly MemberName[];
  };
}
