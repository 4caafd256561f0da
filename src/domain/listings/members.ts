/** Combines what the members report about themselves with what the cluster has recorded about them. */
import { getShownPhase } from '../cluster/liveness.ts';
import { listHalfUpgradedMembers } from '../diagnosis/health.ts';
import type { Diagnosis, MemberAssessment } from '../diagnosis/types.ts';
import type { ClusterObservation, DaemonPhase, MemberFacts, RaftNode, MemberRow } from '../observation/observation.ts';
import { readHeartbeats, findLiveRow, isLive } from '../cluster/freshness.ts';
import { listDeadMembers } from '../cluster/history.ts';

export interface ListedMember {
  readonly name: string;
  /** False for a member that the cluster has, but `clusters.yaml` does not. */
  readonly configured: boolean;
  readonly reachable: boolean;
  readonly daemon: DaemonPhase;
  readonly address: string | null;
  readonly role: 'leader' | 'voter' | 'stand-by' | 'spare' | null;
  /** The cluster's own view of the member. Null unless the database answered. */
  readonly status: 'online' | 'offline' | 'evacuated' | 'pending' | 'blocked' | null;
  /** The age of the last heartbeat. Null unless the database answered and the members' clocks agree. */
  readonly heartbeatAgeMs: number | null;
  /** Whether that age is above `cluster.offline_threshold`. The status does not show this for an evacuated member. */
  readonly isHeartbeatLate: boolean;
  readonly isHalfUpgraded: boolean;
  readonly version: string | null;
  readonly revision: string | null;
  readonly instances: number | null;
}

const LISTED_STATUSES = ['online', 'offline', 'evacuated', 'pending', 'blocked'] as const;

/** Lists the configured members in configuration order, followed by any others in the `nodes` table. */
export function listMembers(observation: ClusterObservation, diagnosis: Diagnosis): readonly ListedMember[] {
  const { rows, members } = diagnosis;
  const findFacts = (name: string | undefined): MemberFacts | null =>
    observation.members.find(({ member }) => member === name)?.facts ?? null;
  const source = findFacts(rows?.member);
  const live = observation.members.flatMap(({ facts }) => (isLive(facts?.nodes) ? [facts] : []));
  const leaders = new Set(
    live.flatMap(({ clusterList }) => clusterList ?? []).flatMap(({ name, isLeader }) => (isLeader ? [name] : [])),
  );
  const raft = source?.raft ?? observation.members.find(({ facts }) => facts?.raft?.length)?.facts?.raft ?? [];
  const dead = listDeadMembers(observation);
  const living = observation.members.filter(({ member }) => !dead.includes(member));
  const heartbeats = readHeartbeats(living, rows);
  const halfUpgraded: readonly string[] = listHalfUpgradedMembers(diagnosis);

  const describe = (name: string, row: MemberRow | null, own: MemberAssessment | null): ListedMember => {
    const address = row?.address ?? findFacts(name)?.clusterAddress ?? null;
    const heartbeat = heartbeats.get(name);
    const state = findLiveRow(rows, name)?.state;
    const listed = source?.clusterList?.find((entry) => entry.name === (row?.name ?? name))?.status.toLowerCase();
    const rowState = state === 'pending' || state === 'evacuated' ? state : undefined;
    return {
      name,
      configured: own !== null,
      reachable: own?.reachable ?? false,
      daemon: own === null ? 'unknown' : getShownPhase(own),
      address,
      role: leaders.has(row?.name ?? name) ? 'leader' : findRole(raft, address),
      status: isLive(rows) ? (LISTED_STATUSES.find((each) => each === (rowState ?? listed)) ?? null) : null,
      heartbeatAgeMs: heartbeat === undefined ? null : Math.max(0, heartbeat.ageMs),
      isHeartbeatLate: heartbeat?.isLate ?? (isLive(rows) && listed === 'offline'),
      isHalfUpgraded: halfUpgraded.includes(name),
      version: own?.version ?? null,
      revision: own?.revision ?? null,
      instances: own?.instances ?? null,
    };
  };
  const known = new Set(members.map(({ row }) => row?.id));
  // A server that is not clustered calls itself `none`.
  const others = (rows?.rows ?? []).filter(({ id, name }) => !known.has(id) && name !== 'none');
  return [
    ...members.map((member) => describe(member.member, member.row, member)),
    ...others.map((row) => describe(row.name, row, null)),
  ];
}

function findRole(raft: readonly RaftNode[], address: string | null): ListedMember['role'] {
  const role = raft.find((node) => node.address === address)?.role;
  return role === undefined || role === 'unknown' ? null : role;
}

/** Whether LXD on the member is known not to take part in the cluster. */
export function isMemberDown({ reachable, daemon, isHeartbeatLate }: ListedMember): boolean {
  return isHeartbeatLate || (reachable && daemon !== 'serving');
}

export function needsAttention(member: ListedMember): boolean {
  return isMemberDown(member) || !member.reachable || member.status !== 'online' || member.isHalfUpgraded;
}
