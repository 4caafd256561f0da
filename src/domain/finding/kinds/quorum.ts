/** The kinds of findings about the database's quorum, and the leader's heartbeats. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { DAEMON_FAULT } from '../problem-traits.ts';
import type { DialErrorKind } from '../shared-params.ts';

export interface QuorumParams {
  'quorum-lost':
    | {
        /** Enough voters are running, but they cannot find a leader. */
        readonly of: 'apart';
        readonly running: readonly MemberName[];
        /** Whether all of them are online, so that they would react to a reload. */
        readonly isReady: boolean;
        /** Null if the logs show no known dial error. */
        readonly trouble: DialErrorKind | null;
        /** The dial error on one line. Untrusted member output. */
        readonly said: string | null;
        /** Set if `running` are a connected majority that has lost these voters, and so can elect a leader. */
        readonly lost?: readonly MemberName[];
        /** Set if they have failed to do so for over a minute. */
        readonly isOverdue?: true;
      }
    | {
        readonly of: 'missing';
        /** Voters that are stopped. */
        readonly stopped: readonly MemberName[];
        /** Voters that Lockstep cannot reach. */
        readonly unseen: readonly MemberName[];
        /** Those of `unseen` that a run has declared dead. Absent if there are none. */
        readonly dead?: readonly MemberName[];
        /** Voters whose LXD was reinstalled or removed, so that their copy of the database is gone. */
        readonly erased: readonly MemberName[];
        /** Voters whose daemon is crash-looping or hung. */
        readonly failing: readonly MemberName[];
        /** The number of voters known to be running. `needed` is the quorum size, and `voters` is the total. */
        readonly running: number;
        readonly needed: number;
        readonly voters: number;
        /**
         * A member with a copy of the database that could continue without the lost voters. Null if there is none, or if
         * the reachable voters are enough for a quorum.
         */
        readonly survivor: MemberName | null;
        /** Set if the reachable voters are enough only with one whose files are damaged, and which needs a quorum itself. */
        readonly needsDamaged?: true;
        /** Set if every voter and stand-by was erased. */
        readonly hasNoCopy?: true;
      };
  'heartbeat-stale': {
    readonly ages: readonly { readonly member: MemberName; readonly ageMs: number }[];
    readonly thresholdS: number;
    readonly areOthersFresh: boolean;
    /** Whether a recent start explains the stale heartbeats. */
    readonly isStart: boolean;
    /** Set if this member is the leader and sends no heartbeats at all. */
    readonly leader?: MemberName;
  };
}

export const QUORUM_KINDS: KindTable<QuorumParams> = {
  'quorum-lost': {
    check: 'quorum',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    rolling: true,
    unhealthy: true,
    problem: { ...DAEMON_FAULT, isClusterWide: true, blocksRequests: true, followsAbsence: true, isSymptom: true },
    findNamedCause: (says) => (says.of === 'apart' && says.trouble !== null ? 'peers' : null),
    // The finding names the voters that are missing, so it includes its own cause.
    findExplainedCheck(says) {
      if (says.of !== 'missing') return 'quorum';
      if (says.unseen.length > 0) return 'ssh';
      return says.stopped.length > 0 ? 'daemon' : 'quorum';
    },
  },
  'heartbeat-stale': {
    check: 'heartbeat',
    role: 'advisory',
    startHazard: null,
    rolling: true,
    problem: { ...DAEMON_FAULT, followsAbsence: true, isSymptom: true },
  },
};
