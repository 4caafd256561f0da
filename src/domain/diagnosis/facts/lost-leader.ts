/**
 * When a voter exits on LXD's startup version check, the database can lose its leader, and any member's start can then
 * fail with a database error. Such an error is a consequence of the version skew, not a separate cause. This module
 * relabels it before any rule reads the logs, so that the diagnosis does not depend on which failure a probe happens to
 * see last.
 */
import type { ClusterObservation, LogFact, MemberFacts, MemberObservation } from '../../observation/observation.ts';
import { isFatal, isRecentLine, LEADER_EXITED, findNewestFatal, PEER_BEHIND } from './log-analysis.ts';

/** Errors that dqlite reports when the leader is lost before or during a transaction. */
const LOST_LEADER = /: (?:no more rows available|not an error|no available dqlite leader server found)\b/;

export function relabelLostLeaderErrors(observation: ClusterObservation): ClusterObservation {
  const behind = observation.members.filter(failsVersionCheck);
  const members = observation.members.map((one) =>
    one.facts !== null && behind.some((other) => other !== one) ? { ...one, facts: relabel(one.facts) } : one,
  );
  return { ...observation, members };
}

function failsVersionCheck({ facts, at, reach }: MemberObservation): boolean {
  if (reach.kind !== 'answered' || facts === null || facts.ready === 'ready' || !mayBeVoter(facts)) return false;
  const cause = findNewestFatal(relabel(facts));
  return cause?.pattern === 'behind_fatal' && isRecentLine(cause, at + (facts.clockOffsetMs ?? 0));
}

function mayBeVoter({ raft, clusterAddress }: MemberFacts): boolean {
  const role = raft?.find(({ address }) => address === clusterAddress)?.role;
  return role !== 'stand-by' && role !== 'spare';
}

function relabel(facts: MemberFacts): MemberFacts {
  const log = facts.log.map((line) => (isLostLeaderError(line) ? { ...line, pattern: PEER_BEHIND } : line));
  return { ...facts, log };
}

function isLostLeaderError(line: LogFact): boolean {
  return line.pattern === LEADER_EXITED || (isFatal(line) && LOST_LEADER.test(line.text));
}
