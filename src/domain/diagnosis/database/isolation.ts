/**
 * Rules for a running member that does not take part in a cluster that has a leader: it cannot connect to the others,
 * they cannot connect to it, it finds no leader, or its API hangs. They run after the rules for host, membership and certificates, whose
 * findings explain the same symptoms better.
 */
import { type Finding, createFinding } from '../../finding/finding.ts';
import type { FailedPart } from '../../observation/observation.ts';
import { findRecentDatabaseError, isDiskError } from './contradictions.ts';
import {
  getDaemonAgeMs,
  hasJustStarted,
  isStandalone,
  type DiagnosisContext,
  type ReachableMember,
} from '../diagnosis-context.ts';
import { findNewestLine, getWaitReason, WAITING_FOR_LEADER } from '../facts/log-analysis.ts';
import { listBrokenLinks, selectTellingLink } from '../facts/dial-errors.ts';
import { getErrorText, logEvidence, reportIfAny, lineEvidence, partEvidence } from '../rule-helpers.ts';
import { getOutageSeverity, hasReachedLeader, isClusterOperational } from '../versions/version-skew.ts';
import { servesDatabase, isReady } from '../../cluster/liveness.ts';
import { findSilenceMs, hasLiveRead, isLive } from '../../cluster/freshness.ts';
import { memberNames } from '../../common/ids.ts';
import { groupBy } from '../../common/group-by.ts';

/** `explained` are the members for which an earlier finding gives the cause. */
export function isolationRules(context: DiagnosisContext, explained: ReadonlySet<string>): readonly Finding[] {
  if (!isLive(context.rows)) return [];
  const candidates = context.reached.filter((node) => !explained.has(node.member) && !isStandalone(node));
  const cutOff = checkCutOff(context, candidates);
  const connected = candidates.filter(({ member }) => !cutOff.some(({ members }) => members.includes(member)));
  return [...cutOff, ...checkUnresponsive(context, connected), ...checkLeaderless(context, connected)];
}

function checkCutOff(context: DiagnosisContext, candidates: readonly ReachableMember[]): readonly Finding[] {
  const all = listBrokenLinks(context).filter(({ from, to }) => from !== to);
  const affected = candidates.flatMap((node) => {
    const outbound = hasReachedLeader(node) ? [] : all.filter(({ from, to }) => from === node && hasLiveRead(to));
    const isSilent = findSilenceMs(node) !== null;
    const inbound = isSilent ? all.filter(({ from, to }) => to === node && hasLiveRead(from)) : [];
    const links = [...outbound, ...(outbound.length > 0 || (isReady(node) && !hasJustStarted(node)) ? inbound : [])];
    const telling = selectTellingLink(links);
    return telling === null ? [] : [{ ...node, links, telling, isOutbound: outbound.length > 0 }];
  });
  return groupBy(affected, ({ telling, isOutbound }) => `${telling.trouble} ${isOutbound}`).flatMap((group) => {
    const [first] = group;
    if (first?.telling.trouble == null) return [];
    const links = group.flatMap((node) => node.links);
    const peers = context.reached.filter((node) =>
      links.some(({ from, to }) => (first.isOutbound ? to : from) === node && hasLiveRead(node)),
    );
    return createFinding(
      {
        kind: 'peer-unreachable',
        members: memberNames(group),
        says: {
          direction: first.isOutbound ? 'outbound' : 'inbound',
          peers: memberNames(peers),
          trouble: first.telling.trouble,
          said: first.telling.said,
        },
      },
      {
        severity: getOutageSeverity(context),
        evidence: links.map(({ evidence }) => evidence),
      },
    );
  });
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
