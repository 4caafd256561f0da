/**
 * Voters that exit on the version check take the database leader with them, and any member's start can then fail with a database error.
 * Such an error is a consequence of the version skew, not a cause. It is relabelled before any rule reads the logs, so that the verdict
 * does not depend on which failure a probe happens to see last.
 */
import type { ClusterObservation, LogFact, MemberFacts, MemberObservation } from '../observation/observation.ts';
import { isFatal, isRecent, LEADER_ENDED, newestFatal, PEER_BEHIND } from './log.ts';

/** What dqlite reports when the leader goes away during a transaction, or before one. */
const LOST_LEADER = /: (?:no more rows available|not an error|no available dqlite leader server found)\b/;

export function explainLostLeader(observation: ClusterObservation): ClusterObservation {
  const behind = observation.members.filter(failsVersionCheck);
  const members = observation.members.map((one) =>
    one.facts !== null && behind.some((other) => other !== one) ? { ...one, facts: relabel(one.facts) } : one,
  );
  return { ...observation, members };
}

function failsVersionCheck({ facts, at, reach }: MemberObservation): boolean {
  if (reach.kind !== 'answered' || facts === null || facts.ready === 'ready' || !mayBeVoter(facts)) return false;
  const cause = newestFatal(relabel(facts));
  return cause?.pattern === 'behind_fatal' && isRecent(cause, at + (facts.clockOffsetMs ?? 0));
}

function mayBeVoter({ raft, clusterAddress }: MemberFacts): boolean {
  const role = raft?.find(({ address }) => address === clusterAddress)?.role;
  return role !== 'stand-by' && role !== 'spare';
}

function relabel(facts: MemberFacts): MemberFacts {
  const log = facts.log.map((line) => (followsLostLeader(line) ? { ...line, pattern: PEER_BEHIND } : line));
  return { ...facts, log };
}

function followsLostLeader(line: LogFact): boolean {
  return line.pattern === LEADER_ENDED || (isFatal(line) && LOST_LEADER.test(line.text));
}
