/** The kinds of findings about a daemon that fails at every start for another reason than version skew. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { DAEMON_FAULT, VERSION_FAULT } from '../problem-traits.ts';
import type { FailureLine } from '../shared-params.ts';

export interface StartFailuresParams {
  /** `isLeaderless`: the daemon only fails to find a leader, and no member has one. */
  'crash-loop-other-cause': { readonly line: FailureLine | null; readonly isLeaderless?: true };
  'raft-damaged': {
    /** The error text if it is the same on all members. Untrusted member output. */
    readonly said: string | null;
    /** The online members, if they have a quorum without the affected ones and the error shows damaged files. */
    readonly majority: readonly MemberName[];
    /** Whether an affected member may have raft ID 1, which founds a new database if it starts without one. */
    readonly isFirstNode: boolean;
    /** Set if the error does not come from the content of the files. */
    readonly isIntact?: true;
  };
  'release-fails': {
    readonly release: string | null;
    /** The error on one line. Untrusted member output. */
    readonly said: string;
    readonly previous: PreviousRevision | null;
  };
}

/** The revision that the members ran before their last refresh. */
export interface PreviousRevision {
  readonly revision: string;
  readonly release: string | null;
  /** Whether its schema versions still match the databases. Null if unknown. */
  readonly canOpenDatabase: boolean | null;
  /** Set if the cluster has recorded more API extensions than it has, so that it would refuse to start. */
  readonly isBehind?: true;
}

export const START_FAILURES_KINDS: KindTable<StartFailuresParams> = {
  'crash-loop-other-cause': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: null,
    refusal: 'crash-loop-other-cause',
    blocksVersionChange: true,
    problem: DAEMON_FAULT,
    findNamedCause: ({ line }) => (line?.pools === undefined ? null : 'storage'),
    findExplainedCheck: ({ isLeaderless }) => (isLeaderless ? null : 'daemon'),
  },
  'raft-damaged': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'raft-damaged' },
    refusal: 'raft-damaged',
    blocksVersionChange: true,
    problem: DAEMON_FAULT,
  },
  'release-fails': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'crash-loop-other-cause' },
    refusal: 'crash-loop-other-cause',
    problem: VERSION_FAULT,
  },
};
