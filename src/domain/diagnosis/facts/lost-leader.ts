/**
 * When a voter exits on LXD's startup version check, the database can lose its leader, and any member's start can then
 * fail with a database error. Such an error is a consequence of the version skew, not a separate cause. This module
 * relabels it before any rule reads the logs, so that the diagnosis does not depend on which failure a probe happens to
 * see last.
 */
import type { ClusterObservation, LogFact, MemberFacts, MemberObservation } from '../../observation/observation.ts';
import type { ReleaseTable } from '../../observation/release.ts';
import type { ChosenNodesTable } from '../types.ts';
import { getInstalledCount } from './installed-binary.ts';
import { isFatal, isRecentLine, LEADER_EXITED, findNewestFatal, PEER_BEHIND } from './log-analysis.ts';

/** Errors that dqlite reports when the leader is lost before or during a transaction. */
const LOST_LEADER = /: (?:no more rows available|not an error|no available dqlite leader server found)\b/;

const DATABASE_ACCESS =
  /\b(?:global database|transaction|(?:dqlite|cowsql) connection|bad connection|database is locked)\b/;

/** Fatal log patterns that name no fault of the member. */
const UNSPECIFIC_PATTERNS: ReadonlySet<string> = new Set([
  'daemon_start_failed',
  'global_db_failed',
  'database_locked',
]);

/** Errors that a lost connection cannot cause, whether or not a log pattern recognizes them. */
const INDEPENDENT_FAULTS: readonly RegExp[] = [
  /malformed|corrupt|not a database|no such (?:table|column)|constraint failed|syntax error|(?:local|node) database/i,
  /disk|input\/output error|read-?only|permission denied|no such file|unable to open|too many open files|memory/i,
  /x509|certificate/i,
];

/** Decides whether a line of the log is a consequence of the skew. */
type ConsequenceTest = (line: LogFact, log: readonly LogFact[]) => boolean;

/**
 * If the rows and binaries prove the skew, a connection error of any wording is its consequence. If only a log shows the
 * skew, the error must be one that a lost leader is known to cause.
 */
export function relabelLostLeaderErrors(
  observation: ClusterObservation,
  table: ChosenNodesTable | null,
  releases: ReleaseTable,
): ClusterObservation {
  const isBelowRows = (one: MemberObservation): boolean => {
    const installed = getInstalledCount(one, observation.members, releases);
    if (installed === null || table === null) return false;
    return table.rows.some(
      (row) => row.apiExtensions > installed.extensions || row.schema > (installed.schema ?? Infinity),
    );
  };
  const isProven = observation.members.some((one) => failsVersionCheck(one, isConnectionError) && isBelowRows(one));
  const behind = observation.members.filter((one) => failsVersionCheck(one, isLostLeaderError));
  const members = observation.members.map((one) => {
    if (one.facts === null) return one;
    if (isProven) return { ...one, facts: relabel(one.facts, isConnectionError) };
    return behind.some((other) => other !== one) ? { ...one, facts: relabel(one.facts, isLostLeaderError) } : one;
  });
  return { ...observation, members };
}

function failsVersionCheck({ facts, at, reach }: MemberObservation, isConsequence: ConsequenceTest): boolean {
  if (reach.kind !== 'answered' || facts === null || facts.ready === 'ready' || !mayBeVoter(facts)) return false;
  const cause = findNewestFatal(relabel(facts, isConsequence));
  return cause?.pattern === 'behind_fatal' && isRecentLine(cause, at + (facts.clockOffsetMs ?? 0));
}

function mayBeVoter({ raft, clusterAddress }: MemberFacts): boolean {
  const role = raft?.find(({ address }) => address === clusterAddress)?.role;
  return role !== 'stand-by' && role !== 'spare';
}

function relabel(facts: MemberFacts, isConsequence: ConsequenceTest): MemberFacts {
  const log = facts.log.map((line) => (isConsequence(line, facts.log) ? { ...line, pattern: PEER_BEHIND } : line));
  return { ...facts, log };
}

function isLostLeaderError(line: LogFact): boolean {
  return line.pattern === LEADER_EXITED || (isFatal(line) && LOST_LEADER.test(line.text));
}

/** A line of text has one fact for each pattern that it matches, and any of them can name another cause. */
function isConnectionError(line: LogFact, log: readonly LogFact[]): boolean {
  if (isLostLeaderError(line)) return true;
  if (!isFatal(line)) return false;
  // The full text also has the host's name, which could match.
  const error = line.said ?? line.text;
  if (!DATABASE_ACCESS.test(line.text) || INDEPENDENT_FAULTS.some((fault) => fault.test(error))) return false;
  return log
    .filter((one) => one.text === line.text && isFatal(one))
    .every(({ pattern }) => UNSPECIFIC_PATTERNS.has(pattern));
}
