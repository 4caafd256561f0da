/**
 * Decides whether the configured hosts form one cluster. A host can belong to an unrelated cluster, which is a mistake
 * in the configuration. It can have been removed from this one. Or the cluster can have split into groups that each
 * have a leader, which happens when members return after a quorum loss recovery.
 */
import type { Finding } from '../../finding/finding.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { listFailedDials } from '../facts/dial-errors.ts';
import { apiEvidence, rowEvidence, reportIfAny, lineEvidence } from '../rule-helpers.ts';
import { getOutageSeverity } from '../versions/version-skew.ts';
import { listFences } from '../facts/fence.ts';
import { findLiveRow, hasLiveRead, isLive } from '../../cluster/freshness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { findLeaderName } from '../../cluster/raft.ts';

/** Returns the addresses of the members that this member knows, from its raft configuration. */
function listKnownAddresses({ facts }: ReachableMember): readonly (string | null)[] {
  return (facts.raft ?? []).map(({ address }) => address);
}

function hasOtherCertificate(a: ReachableMember, b: ReachableMember): boolean {
  const [one, other] = [a.facts.clusterCertificate, b.facts.clusterCertificate];
  return one !== null && other !== null && one !== other;
}

/** A different certificate alone proves nothing, because a member can have missed a renewal. */
function areUnrelated(context: DiagnosisContext, a: ReachableMember, b: ReachableMember): boolean {
  if (a.facts.clusterCertificate !== null && a.facts.clusterCertificate === b.facts.clusterCertificate) return false;
  const [ofA, ofB] = [listKnownAddresses(a), listKnownAddresses(b)];
  if (ofA.length > 0 && ofB.length > 0 && !ofA.some((address) => ofB.includes(address))) return true;
  return hasOtherCertificate(a, b) && haveSeparateLeaders(context, a, b);
}

/** Returns the hosts that belong to another cluster than most of the configured hosts. In a tie, that is all of them. */
export function listForeignMembers(context: DiagnosisContext): readonly ReachableMember[] {
  const clustered = context.reached.filter(({ facts }) => facts.clustered !== false);
  return clustered.filter((node) => {
    const unrelated = clustered.filter((other) => areUnrelated(context, node, other));
    return unrelated.length > 0 && unrelated.length * 2 >= clustered.length;
  });
}

/** Returns whether the leader behind `reader` exchanges heartbeats with `node`. No clock is involved. */
export function isInContact(context: DiagnosisContext, reader: ReachableMember, node: ReachableMember): boolean {
  const { nodes } = reader.facts;
  const row = findLiveRow(nodes, node.member);
  if (!isLive(nodes) || row === null) return false;
  return (
    Math.max(...nodes.rows.map(({ heartbeatMs }) => heartbeatMs ?? 0)) - (row.heartbeatMs ?? 0) <=
    context.offlineThresholdMs
  );
}

/**
 * Two members that both read the database live have separate leaders if their tables contradict each other about who is
 * in contact. Different leader names alone can come from an election between the two reads.
 */
export function haveSeparateLeaders(context: DiagnosisContext, a: ReachableMember, b: ReachableMember): boolean {
  if (!hasLiveRead(a) || !hasLiveRead(b)) return false;
  const disowns = (reader: ReachableMember, node: ReachableMember): boolean =>
    isInContact(context, node, node) && !isInContact(context, reader, node);
  if (disowns(a, b) && disowns(b, a)) return true;
  const [leaderOfA, leaderOfB] = [findLeaderName(a), findLeaderName(b)];
  return leaderOfA !== null && leaderOfB !== null && leaderOfA !== leaderOfB && (disowns(a, b) || disowns(b, a));
}

export function checkSplit(context: DiagnosisContext): readonly Finding[] {
  const foreign = listForeignMembers(context);
  const readers = context.reached.filter(
    (node) => hasLiveRead(node) && node.facts.clustered !== false && !foreign.includes(node),
  );
  const groups: ReachableMember[][] = [];
  for (const node of readers) {
    const own = groups.find((group) => !group.some((other) => haveSeparateLeaders(context, node, other)));
    if (own === undefined) groups.push([node]);
    else own.push(node);
  }
  if (groups.length < 2) return [];
  const dead = memberNames(readers).filter((member) => context.declaredDead.includes(member));
  const removed = readers.filter((node) => readers.some((reader) => !findLiveRow(reader.facts.nodes, node.member)));
  return reportIfAny(readers, {
    kind: 'cluster-split',
    says: {
      groups: groups.map((group) => ({
        members: memberNames(group),
        leader: group.flatMap((node) => findLeaderName(node) ?? []).map(toSingleLine)[0] ?? null,
        instances: group.reduce((sum, { instances }) => sum + (instances ?? 0), 0),
      })),
      removed: removed.length === readers.length ? [] : memberNames(removed),
      ...(dead.length === 0 ? {} : { dead }),
    },
    severity: 'critical',
    evidence: readers.map((node) =>
      apiEvidence(node, {
        shows: 'cluster-view',
        leader: findLeaderName(node),
        members: (node.facts.nodes?.rows ?? []).map(({ name }) => name),
      }),
    ),
  });
}

/**
 * Returns the hosts that still count themselves as members of this cluster, although its live nodes table has neither
 * their name nor their address.
 */
export function listRemovedMembers(context: DiagnosisContext): readonly ReachableMember[] {
  if (!isLive(context.rows)) return [];
  const recorded: readonly (string | null)[] = context.rows.rows.map(({ address }) => address);
  const foreign = listForeignMembers(context);
  return context.reached.filter(
    (node) =>
      node.row === null &&
      node.facts.clustered === true &&
      !foreign.includes(node) &&
      !recorded.includes(node.facts.clusterAddress) &&
      listKnownAddresses(node).some((address) => recorded.includes(address)),
  );
}

export function checkRemoved(context: DiagnosisContext): readonly Finding[] {
  const affected = listRemovedMembers(context);
  const running = affected.filter(({ phase }) => phase !== 'stopped');
  const serving = context.reached.filter((node) => hasLiveRead(node) && node.row !== null);
  return reportIfAny(affected, {
    kind: 'member-removed',
    says: { running: memberNames(running), fences: listFences(running), serving: memberNames(serving) },
    severity: getOutageSeverity(context),
    evidence: [
      ...affected.flatMap((node) => [
        apiEvidence(node, { shows: 'own-address', address: node.facts.clusterAddress ?? '' }),
        ...lineEvidence(node, listFailedDials(node)[0]?.line),
      ]),
      ...rowEvidence(context),
    ],
  });
}
