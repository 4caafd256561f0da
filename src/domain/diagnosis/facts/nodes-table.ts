/** Chooses which copy of the `nodes` table to trust. A dump on disk is used only if no live read succeeded. */
import type { ClusterObservation, NodesTable } from '../../observation/observation.ts';
import type { ChosenNodesTable } from '../types.ts';
import { STANDALONE_ADDRESS } from '../../observation/cluster-address.ts';
import { assignHistories } from '../../cluster/history.ts';
import { getLastKnown, isLive } from '../../cluster/freshness.ts';
import { memberNames } from '../../common/ids.ts';

/**
 * Prefers a live read from a ready member, then any live read, then the dump with the newest heartbeat: a voter that exits
 * before replaying its log dumps its last raft snapshot, which can be hours older than the file. Ties go to the newest copy.
 */
export function chooseNodesTable(observation: ClusterObservation): ChosenNodesTable | null {
  const all = listCandidates(observation).toSorted((a, b) => b.at - a.at);
  const ready = memberNames(observation.members.filter(({ facts }) => facts?.ready === 'ready'));
  const live = all.filter(isLive);
  const [mostCurrent = null] = all.toSorted((a, b) => getLastHeartbeat(b) - getLastHeartbeat(a));
  return live.find(({ member }) => ready.includes(member)) ?? live[0] ?? mostCurrent;
}

/** Returns the live reads of the nodes table whose rows differ from `chosen`, ignoring heartbeats. */
export function listConflictingReads(
  observation: ClusterObservation,
  chosen: ChosenNodesTable | null,
): readonly ChosenNodesTable[] {
  if (chosen === null) return [];
  const rows = serializeRows(chosen);
  return listCandidates(observation).filter(
    (one) => isLive(one) && one.rows !== chosen.rows && serializeRows(one) !== rows,
  );
}

function listCandidates(observation: ClusterObservation): readonly ChosenNodesTable[] {
  const histories = assignHistories(observation);
  return observation.members.flatMap(({ member, facts }) => {
    // Such a member has the table of the old cluster, or of a second one.
    const history = histories.get(member);
    if (history === 'given-up' || (history === 'old' && isLive(facts?.nodes))) return [];
    if (facts === null || facts.nodes === null || facts.clustered === false) return [];
    // Skip an empty nodes table, which is a truncated dump, and the table of a standalone server, which has one row
    // without a real address.
    if (facts.nodes.rows.every((row) => row.address === STANDALONE_ADDRESS)) return [];
    // A dump's time is on the member's clock.
    const at = facts.nodes.at - (isLive(facts.nodes) ? 0 : (facts.clockOffsetMs ?? 0));
    return [{ ...facts.nodes, at, member }];
  });
}

function getLastHeartbeat({ rows }: NodesTable): number {
  return Math.max(0, ...rows.map((row) => getLastKnown(row).heartbeatMs ?? 0));
}

function serializeRows({ rows }: NodesTable): string {
  return rows
    .map(getLastKnown)
    .map((row) => JSON.stringify([row.id, row.name, row.address, row.schema, row.apiExtensions, row.state]))
    .sort()
    .join('\n');
}
