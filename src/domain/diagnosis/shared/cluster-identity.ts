/**
 * Decides whether the configured hosts form one cluster. A host can belong to an unrelated cluster, which is a mistake
 * in the configuration. It can have been removed from this one. Or the cluster can have split into groups that each
 * have a leader, which happens when members return after a quorum loss recovery.
 */
import { findLiveRow, hasLiveRead, isLive, isPending } from '../../cluster/freshness.ts';
import { findLeaderName } from '../../cluster/raft.ts';
import type { InventoryMismatch } from '../../finding/kinds/inventory.ts';
import type { DeadDeclaration } from '../../observation/observation.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { listConflictingReads } from '../facts/nodes-table.ts';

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

/** Whether a member was added or renamed and works, which leaves no doubt about which host is which. */
export function isOrdinaryChange(mismatch: InventoryMismatch): boolean {
  if (mismatch.of === 'unknown-rows') return !mismatch.rows.some(({ isOffline }) => isOffline);
  return mismatch.of === 'other-name' && mismatch.isRenamed === true;
}

/**
 * Returns whether the cluster agrees on its members: no live read lists others than the chosen table, and neither a
 * member's raft configuration nor the record of removals shows that a dump on disk is outdated.
 */
export function isTableUndisputed(context: DiagnosisContext): boolean {
  const { rows, observation, reached } = context;
  if (rows === null) return false;
  const toKey = (nodes: readonly { readonly address: string }[]): string =>
    nodes
      .map(({ address }) => address)
      .toSorted()
      .join(' ');
  if (rows.source === 'disk') {
    // A quorum recovery leaves one raft entry, which matches any dump from before the second member joined.
    // A survivor that was off during a removal has a dump and a raft configuration that both list the removed member.
    const contradictsDump = ({ member, isRemoved }: DeadDeclaration): boolean =>
      isRemoved === rows.rows.some(({ name }) => name === member);
    if (observation.declaredDead?.some(contradictsDump) === true) return false;
    const joined = rows.rows.filter((row) => !isPending(row));
    const lists = reached.flatMap(({ facts }) => (facts.raft === null || facts.raft.length === 0 ? [] : [facts.raft]));
    return lists.length === 0 || lists.some((raft) => toKey(raft) === toKey(joined));
  }
  return listConflictingReads(observation, rows).every((other) => toKey(other.rows) === toKey(rows.rows));
}

export function getReportedName(memberContext: ReachableMember): string | null {
  const { api, clusterAddress, raft } = memberContext.facts;
  if (api?.clustered === true && api.serverName !== null && api.serverName !== '') return api.serverName;
  const name = raft?.find(({ address }) => address === clusterAddress)?.name ?? null;
  return name === '' ? null : name;
}
