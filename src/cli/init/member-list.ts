/** Reads a cluster's members from one member's probe, and recognizes each of them in its own probe. Pure. */
import { MEMBER_NAME_PATTERN } from '../../domain/common/ids.ts';
import type { MemberFacts } from '../../domain/observation/observation.ts';
import { parseHop } from '../../domain/observation/ssh-route.ts';
import { isPending, isLive } from '../../domain/cluster/freshness.ts';

export interface ListedMember {
  readonly name: string;
  /** The cluster address, as `HOST:PORT`. */
  readonly address: string;
}

type ListFacts = Pick<MemberFacts, 'nodes' | 'clusterList' | 'raft'>;
type IdentityFacts = Pick<MemberFacts, 'clusterAddress' | 'clusterCertificate' | 'api' | 'hostname'>;

/** Whether the member list comes from a running cluster. */
export function isListCurrent({ nodes, clusterList }: ListFacts): boolean {
  return isLive(nodes) || clusterList !== null;
}

/** Returns an empty list if it cannot name every member. */
export function listMembers(facts: ListFacts): readonly ListedMember[] {
  const members = isListCurrent(facts) ? listCurrentMembers(facts) : listMembersOnDisk(facts);
  if (!members.every(({ name }) => MEMBER_NAME_PATTERN.test(name))) return [];
  return [...new Map(members.map(({ name, address }) => [name, { name, address }])).values()];
}

function listRows({ nodes }: ListFacts): readonly ListedMember[] {
  return nodes?.rows.filter((row) => !isPending(row)) ?? [];
}

function listCurrentMembers(facts: ListFacts): readonly ListedMember[] {
  if (isLive(facts.nodes)) return listRows(facts);
  return facts.clusterList?.map(({ name, url }) => ({ name, address: url?.replace(/^https:\/\//, '') ?? '' })) ?? [];
}

/**
 * The `nodes` table on disk dates from the last time that LXD stopped, so it lacks the members that joined since, and
 * some members have no copy at all. The raft nodes in the local database fill these gaps.
 */
function listMembersOnDisk(facts: ListFacts): readonly ListedMember[] {
  const rows = listRows(facts);
  const raftNodes = (facts.raft ?? []).map(({ name, address }) => ({
    name: name ?? rows.find((row) => row.address === address)?.name ?? '',
    address,
  }));
  // A member that was renamed keeps its address.
  return [...rows.filter((row) => !raftNodes.some(({ address }) => address === row.address)), ...raftNodes];
}

export function findAddressHost({ address }: ListedMember): string | null {
  return parseHop(address)?.host ?? null;
}

/** Returns the member that these facts are from. The names decide only if no address matches. */
export function identifyMember(facts: IdentityFacts, members: readonly ListedMember[]): ListedMember | null {
  return (
    members.find(({ address }) => address === facts.clusterAddress) ??
    members.find(({ name }) => name === (facts.api?.serverName ?? facts.hostname)) ??
    null
  );
}

/** Names and private addresses repeat between clusters, but the cluster certificate does not. */
export function isSameCluster(facts: IdentityFacts, seed: IdentityFacts): boolean {
  return facts.clusterCertificate !== null && facts.clusterCertificate === seed.clusterCertificate;
}

/** If the administrator calls the member `m1` `m1.example.net`, then `m2` is probably `m2.example.net`. */
export function listHostNames(
  member: ListedMember,
  seed: { readonly name: string; readonly host: string },
): readonly string[] {
  return seed.host.startsWith(`${seed.name}.`)
    ? [member.name + seed.host.slice(seed.name.length), member.name]
    : [member.name];
}
