/** Builds observations of clusters that have lost members, before and after a run declared them dead. */
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import type {
  MemberFacts,
  ClusterObservation,
  DeadDeclaration,
  RaftNode,
} from '../../../src/domain/observation/observation.ts';
import { type MemberSpec, memberAddressAt, type ObservationSpec } from './observation-spec.ts';
import { buildObservation, NOW, UNREACHABLE } from './observation.ts';

export const SILENT = { reach: UNREACHABLE } as const;
export const LONG_SILENT = { heartbeatMs: NOW - 2 * 3_600_000 } as const;

/** Builds the raft configuration of members m1, m2, … from their roles. Null leaves a member out. */
export function buildRaft(...roles: readonly (RaftNode['role'] | null)[]): readonly RaftNode[] {
  return roles.flatMap((role, index) =>
    role === null ? [] : [{ id: index + 1, name: `m${index + 1}`, address: memberAddressAt(index), role }],
  );
}

export function withDeclared(
  observation: ClusterObservation,
  members: readonly string[],
  overrides: Partial<DeadDeclaration> = {},
): ClusterObservation {
  const common = { run: 'r4k2x9a', at: NOW - 600_000, isQuorumRecovery: true, isRunOpen: false, isRemoved: false };
  return {
    ...observation,
    declaredDead: members.map((name) => ({ member: requireMemberName(name), rowId: null, ...common, ...overrides })),
  };
}

type Host = Omit<MemberSpec, 'name'>;

/** m1 has recovered alone. `row` says what its nodes table has for m2 and m3. */
export function buildRecovered(
  m2: Host = SILENT,
  m3: Host = SILENT,
  row: ObservationSpec['row'] = { m2: LONG_SILENT, m3: LONG_SILENT },
): ClusterObservation {
  const raft = buildRaft('voter', row['m2'] === null ? null : 'spare', row['m3'] === null ? null : 'spare');
  const members = [
    { name: 'm1', facts: { raft } },
    { name: 'm2', ...m2 },
    { name: 'm3', ...m3 },
  ];
  return buildObservation({ members, row });
}

/** m2 and m3 have returned and formed a cluster of their own, next to `survivor`'s m1. */
export function buildSecondCluster(survivor: ClusterObservation = buildRecovered()): ClusterObservation {
  const members = [{ name: 'm1', ...SILENT }, { name: 'm2' }, { name: 'm3' }];
  const returned = buildObservation({ members, row: { m1: LONG_SILENT } });
  return { ...survivor, members: [...survivor.members.slice(0, 1), ...returned.members.slice(1)] };
}

export function buildCertificates(id: number): MemberFacts['certificates'] {
  const validity = { notBefore: 0, notAfter: 2 * NOW };
  return { cluster: validity, server: validity, serverFingerprint: String(id).repeat(64) };
}

/** Gives the entries of the spares the address of a member that is locked out. */
export function lockOutSpares(raft: readonly RaftNode[]): readonly RaftNode[] {
  return raft.map((node) => (node.role === 'spare' ? { ...node, address: node.address.replace(':8443', ':1') } : node));
}
