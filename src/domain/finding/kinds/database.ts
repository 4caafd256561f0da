/** The kinds of findings about a cluster database that answers slowly or not at all, although it has a quorum. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { DAEMON_FAULT, SUSPECT_RISK } from '../problem-traits.ts';
import type { NoParams } from '../shared-params.ts';

export interface DatabaseParams {
  'database-silent': {
    /** The database error on one line. Untrusted member output. */
    readonly said: string | null;
    readonly isDisk: boolean;
    /** Members with the spare database role, whose copy of the database is not needed. */
    readonly spares: readonly MemberName[];
    /** The members whose disk is full. */
    readonly full: readonly MemberName[];
  };
  'member-unresponsive': {
    /** What gets no response: an API request, a query of the global database, or a starting daemon's search for the leader. */
    readonly request: 'api' | 'database' | 'leader';
    /** A logged error that points to the disk. Untrusted member output. */
    readonly diskError: string | null;
    readonly responsive: readonly MemberName[];
    /** The members that the cluster has just lost. If one was the leader, the others wait for it on dead connections. */
    readonly lost?: readonly MemberName[];
  };
  'database-slow': NoParams;
}

export const DATABASE_KINDS: KindTable<DatabaseParams> = {
  'database-silent': {
    check: 'database',
    role: 'root-cause',
    startHazard: null,
    refusal: 'probe-incomplete',
    blocksVersionChange: true,
    unhealthy: true,
    problem: { ...DAEMON_FAULT, blocksRequests: true, followsAbsence: true, isSymptom: true },
  },
  'member-unresponsive': {
    check: 'database',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    rolling: true,
    unhealthy: true,
    problem: { ...DAEMON_FAULT, blocksRequests: true, followsAbsence: true, isSymptom: true },
  },
  'database-slow': {
    check: null,
    role: 'advisory',
    startHazard: null,
    rolling: true,
    problem: { ...SUSPECT_RISK, followsAbsence: true, isSymptom: true },
  },
};
