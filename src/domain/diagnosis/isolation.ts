/**
 * Rules for a running member that does not take part in a cluster that has a leader: it cannot connect to the others,
 * they cannot connect to it, or its API hangs. They run after the rules for host, membership and certificates, whose
 * findings explain the same symptoms better.
 */
import { type Finding, createFinding } from '../finding/finding.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import type { FailedPart } from '../observation/observation.ts';
import { findSilenceMs } from './connectivity.ts';
import type { DiagnosisContext, ReachableMember } from './diagnosis-context.ts';
import { type BrokenLink, listBrokenLinks, selectTellingLink } from './dial-errors.ts';
import { isStandalone } from './membership.ts';
import { groupBy, memberNames, snapEvidence } from './rule-helpers.ts';
import { hasLiveDatabase, hasReachedLeader, isClusterOperational, isMemberOnline } from './version-skew.ts';

/** `explained` are the members for which an earlier finding gives the cause. */
export function isolationRules(context: DiagnosisContext, explained: ReadonlySet<string>): readonly Finding[] {
  if (context.rows?.source !== 'live') return [];
  const candidates = context.reached.filter((node) => !explained.has(node.member) && !isStandalone(node));
  const cutOff = checkCutOff(context, candidates);
  const connected = candidates.filter(({ member }) => !cutOff.some(({ members }) => members.includes(member)));
  return [...cutOff, ...checkUnresponsive(context, connected)];
}

function checkCutOff(context: DiagnosisContext, candidates: readonly ReachableMember[]): readonly Finding[] {
  const all = listBrokenLinks(context).filter(({ from, to }) => from !== to);
  const affected = candidates.flatMap((node) => {
    const outbound = hasReachedLeader(node) ? [] : all.filter(({ from, to }) => from === node && hasLiveDatabase(to));
    const isSilent = findSilenceMs(context, node) !== null;
    const inbound = isSilent ? all.filter(({ from, to }) => to === node && hasLiveDatabase(from)) : [];
    // A daemon that has just started refused the leader's last heartbeats.
    const links = [...outbound, ...inbound.filter(({ trouble }) => outbound.length > 0 || isLasting(node, trouble))];
    const telling = selectTellingLink(links);
    return telling === null ? [] : [{ ...node, links, telling, isOutbound: outbound.length > 0 }];
  });
  return groupBy(affected, ({ telling, isOutbound }) => `${telling.trouble} ${isOutbound}`).flatMap((group) => {
    const [first] = group;
    if (first?.telling.trouble == null) return [];
    const links = group.flatMap((node) => node.links);
    const peers = context.reached.filter((node) =>
      links.some(({ from, to }) => (first.isOutbound ? to : from) === node && hasLiveDatabase(node)),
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
        severity: isClusterOperational(context) ? 'warning' : 'critical',
        evidence: links.map(({ evidence }) => evidence),
        command: buildNextCommand('status', context.cluster),
      },
    );
  });
}

function isLasting(node: ReachableMember, trouble: BrokenLink['trouble']): boolean {
  return isMemberOnline(node) && (trouble !== 'nobody' || node.facts.connectivity !== undefined);
}

/** The requests that a ready daemon must answer: a query of the global database, `/1.0` and the member list. */
function listUnanswered({ facts }: ReachableMember): readonly FailedPart[] {
  return facts.failedParts.filter(
    ({ part, reason }) => ['global', 'api', 'members'].includes(part) && ['timed-out', 'failed'].includes(reason),
  );
}

function checkUnresponsive(context: DiagnosisContext, candidates: readonly ReachableMember[]): readonly Finding[] {
  const affected = candidates.filter((node) => isMemberOnline(node) && listUnanswered(node).length > 0);
  const responsive = context.reached.filter(
    (node) => isMemberOnline(node) && hasLiveDatabase(node) && listUnanswered(node).length === 0,
  );
  // If no member answers while one is offline, they may all be waiting for that one.
  if (affected.length === 0 || (responsive.length === 0 && !context.members.every(isMemberOnline))) return [];
  return [
    createFinding(
      {
        kind: 'member-unresponsive',
        members: memberNames(affected),
        says: { request: affected.every(hasLiveDatabase) ? 'api' : 'database', responsive: memberNames(responsive) },
      },
      {
        severity: responsive.length > 0 ? 'warning' : 'critical',
        evidence: affected.flatMap((node) =>
          listUnanswered(node).map((part) => snapEvidence(node, { shows: 'part', ...part })),
        ),
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}
