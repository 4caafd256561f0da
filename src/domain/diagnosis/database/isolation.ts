/**
 * Rules for a running member that does not take part in a cluster that has a leader: it finds no leader, or its API hangs.
 * They run after the rules for host, membership, certificates and links, whose findings explain the same symptoms better.
 */
import type { Finding } from '../../finding/finding.ts';
import type { FailedPart } from '../../observation/observation.ts';
import { findRecentDatabaseError, isDiskError } from './contradictions.ts';
import { getDaemonAgeMs, isStandalone, type DiagnosisContext, type ReachableMember } from '../diagnosis-context.ts';
import { findNewestLine, getWaitReason, WAITING_FOR_LEADER } from '../facts/log-analysis.ts';
import { getErrorText, logEvidence, reportIfAny, lineEvidence, partEvidence } from '../rule-helpers.ts';
import { isClusterOperational } from '../versions/version-skew.ts';
import { servesDatabase, isReady } from '../../cluster/liveness.ts';
import { hasLiveRead, isLive } from '../../cluster/freshness.ts';
import { memberNames } from '../../common/ids.ts';

/** `explained` are the members for which an earlier finding gives the cause. */
export function isolationRules(context: DiagnosisContext, explained: ReadonlySet<string>): readonly Finding[] {
  if (!isLive(context.rows)) return [];
  const candidates = context.reached.filter((node) => !explained.has(node.member) && !isStandalone(node));
  return [...checkUnresponsive(context, candidates), ...checkLeaderless(context, candidates)];
}

/** The requests that a ready daemon must answer: a query of the global database, `/1.0` and the member list. */
function listUnanswered({ facts }: ReachableMember): readonly FailedPart[] {
  return facts.failedParts.filter(
    ({ part, reason }) => ['global', 'api', 'members'].includes(part) && ['timed-out', 'failed'].includes(reason),
  );
}

function checkUnresponsive(context: DiagnosisContext, candidates: readonly ReachableMember[]): readonly Finding[] {
  const affected = candidates.filter((node) => isReady(node) && listUnanswered(node).length > 0);
  const responsive = context.reached.filter((node) => servesDatabase(node) && listUnanswered(node).length === 0);
  // If no member answers while one is offline, they may all be waiting for that one.
  if (responsive.length === 0 && !context.members.every(isReady)) return [];
  const diskErrors = affected.flatMap((node) => {
    const line = findRecentDatabaseError(node);
    return line !== null && isDiskError(line) ? [{ member: node.member, line }] : [];
  });
  return reportIfAny(affected, {
    kind: 'member-unresponsive',
    says: {
      request: affected.every(hasLiveRead) ? 'api' : 'database',
      responsive: memberNames(responsive),
      diskError: diskErrors[0] === undefined ? null : getErrorText(diskErrors[0].line),
    },
    severity: responsive.length > 0 ? 'warning' : 'critical',
    evidence: [
      ...diskErrors.map(({ member, line }) => logEvidence(member, line)),
      ...affected.flatMap((node) => partEvidence(node, listUnanswered(node))),
    ],
  });
}

/** A starting daemon finds an existing leader within seconds. It makes an attempt about every three. */
const MAX_LEADER_SEARCH_MS = 5 * 60_000;
const MAX_LEADER_SEARCH_ATTEMPTS = 100;

function hasSearchedTooLong(node: ReachableMember): boolean {
  const ageMs = getDaemonAgeMs(node);
  const attempts = Number(findNewestLine(node.facts, ['connecting_global_db'])?.captures[0] ?? 0);
  return ageMs === null ? attempts > MAX_LEADER_SEARCH_ATTEMPTS : ageMs > MAX_LEADER_SEARCH_MS;
}

function checkLeaderless(context: DiagnosisContext, candidates: readonly ReachableMember[]): readonly Finding[] {
  const affected = candidates.filter(
    (node) =>
      node.phase === 'waiting' &&
      !hasLiveRead(node) &&
      getWaitReason(node.facts) === 'leader' &&
      hasSearchedTooLong(node),
  );
  if (!isClusterOperational(context)) return [];
  const responsive = context.reached.filter(servesDatabase);
  return reportIfAny(affected, {
    kind: 'member-unresponsive',
    says: { request: 'leader', responsive: memberNames(responsive), diskError: null },
    severity: 'warning',
    evidence: affected.flatMap((node) => lineEvidence(node, findNewestLine(node.facts, WAITING_FOR_LEADER))),
  });
}
