/**
 * Chooses which copy of the `nodes` table to trust. A live read goes through the leader and proves quorum. A database
 * dump on disk dates from the last shutdown of the voter that holds it, so it is used only if no live read succeeded,
 * and it carries its timestamp.
 */
import type { MemberName } from '../common/ids.ts';
import type { ClusterObservation, NodeRow, NodesTable } from '../observation/observation.ts';
import type { ChosenNodesTable } from './types.ts';
import { STANDALONE_ADDRESS } from '../observation/cluster-address.ts';
import { assignHistories } from '../cluster/history.ts';

interface Candidate {
  readonly member: MemberName;
  readonly table: NodesTable;
  readonly ready: boolean;
}

/**
 * Prefers a live read of the nodes table from an online member, then any live read, then the most up-to-date database
 * dump on disk. Ties go to the newest copy.
 */
export function chooseNodesTable(observation: ClusterObservation): ChosenNodesTable | null {
  const all = listCandidates(observation);
  const live = all.filter((one) => one.table.source === 'live');
  const best = pickNewest(live.filter((one) => one.ready)) ?? pickNewest(live) ?? pickNewest(filterMostCurrent(all));
  return best === null ? null : { ...best.table, member: best.member };
}

/** Returns the live reads of the nodes table whose rows differ from `chosen`, ignoring heartbeats. */
export function listConflictingReads(
  observation: ClusterObservation,
  chosen: ChosenNodesTable | null,
): readonly ChosenNodesTable[] {
  if (chosen === null) return [];
  return listCandidates(observation)
    .filter((one) => one.table.source === 'live')
    .filter((one) => serializeRows(one.table.rows) !== serializeRows(chosen.rows))
    .map((one) => ({ ...one.table, member: one.member }));
}

function listCandidates(observation: ClusterObservation): readonly Candidate[] {
  const histories = assignHistories(observation);
  return observation.members.flatMap(({ member, facts }) => {
    // Such a member has the table of the old cluster, or of a second one.
    const history = histories.get(member);
    if (history === 'given-up' || (history === 'old' && facts?.nodes?.source === 'live')) return [];
    if (facts === null || facts.nodes === null || facts.clustered === false) return [];
    // Skip an empty nodes table, which is a truncated dump, and the table of a standalone server, which has one row
    // without a real address.
    if (facts.nodes.rows.every((row) => row.address === STANDALONE_ADDRESS)) return [];
    return [{ member, table: toLocalClock(facts.nodes, facts.clockOffsetMs ?? 0), ready: facts.ready === 'ready' }];
  });
}

/**
 * Converts an on-disk database dump's timestamp from the member's clock to Lockstep's clock, so that dumps from
 * different members can be compared.
 */
function toLocalClock(table: NodesTable, offsetMs: number): NodesTable {
  return table.source === 'live' ? table : { ...table, at: table.at - offsetMs };
}

/**
 * Returns the on-disk database dumps with the newest heartbeat. A voter that exits before replaying its log dumps the
 * state of its last raft snapshot, which can be hours older than the file. The heartbeats in a dump show how current it
 * really is.
 */
function filterMostCurrent(dumps: readonly Candidate[]): readonly Candidate[] {
  const latest = Math.max(...dumps.map(getLastHeartbeat));
  return dumps.filter((one) => getLastHeartbeat(one) === latest);
}

function getLastHeartbeat({ table }: Candidate): number {
  return Math.max(0, ...table.rows.map(({ heartbeatMs }) => heartbeatMs ?? 0));
}

function pickNewest(tables: readonly Candidate[]): Candidate | null {
  let best: Candidate | null = null;
  for (const one of tables) if (best === null || one.table.at > best.table.at) best = one;
  return best;
}

function serializeRows(rows: readonly NodeRow[]): string {
  return rows
    .map((row) => JSON.stringify([row.id, row.name, row.address, row.schema, row.apiExtensions, row.state]))
    .sort()
    .join('\n');
}
