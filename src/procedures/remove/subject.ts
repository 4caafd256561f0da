/** Finds what the cluster still knows about the member that is to be removed, and the members that can remove it. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { MemberObservation, RaftNode, MemberRow } from '../../domain/observation/observation.ts';
import type { RemovalFacts } from '../../domain/observation/removal-facts.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { getAddressHost } from '../../domain/cluster/raft.ts';
import { isOnline } from '../../domain/cluster/liveness.ts';

export interface RemovalSubject {
  readonly member: MemberName;
  readonly row: MemberRow | null;
  /** Null if the member has neither a row nor a raft entry. */
  readonly address: string | null;
  /** The configured hosts that have the member's name or report its address. */
  readonly hosts: readonly MemberObservation[];
  /** The other members that are online and read the live database. */
  readonly survivors: readonly ReachedMember[];
}

export function findSubject(context: PlannerContext, member: MemberName): RemovalSubject {
  const configured = [...context.input.observation.members, ...context.staleEntries];
  const named = configured.find((one) => one.member === member);
  const survivors = context.reached.filter((one) => one.member !== member && isOnline(one) && one.row !== null);
  const row = survivors[0]?.facts.nodes?.rows.find(({ name }) => name === member) ?? null;
  const address = row?.address ?? listOrphans(survivors).find((one) => isEntryOf(one, member, named))?.address ?? null;
  const hosts = configured.filter(
    (one) => one === named || (address !== null && one.facts?.clusterAddress === address),
  );
  return { member, row, address, hosts, survivors };
}

/** Lists the entries of the raft configuration that have no row in the nodes table. */
export function listOrphans(survivors: readonly ReachedMember[]): readonly RaftNode[] {
  return survivors.flatMap(({ facts: { raft, nodes } }) =>
    (raft ?? []).filter((entry) => !nodes?.rows.some(({ address }) => address === entry.address)),
  );
}

/** LXD takes the names in `raft_nodes` from the nodes table, so an entry without a row soon loses its name. */
function isEntryOf(entry: RaftNode, member: MemberName, named: MemberObservation | undefined): boolean {
  const { name, address } = entry;
  return (
    [name, nameOrphan(entry)].includes(member) ||
    named?.host === getAddressHost(address) ||
    named?.facts?.clusterAddress === address
  );
}

/** Returns the word by which a user can name the entry: its host or, for an IPv6 address, `raft-ID`. */
export function nameOrphan({ id, address }: RaftNode): string {
  return getAddressHost(address).includes(':') ? `raft-${id}` : getAddressHost(address);
}

/** Returns what a survivor has reported about the removal, or null if that could not be read. */
export function findRemovalFacts({ input }: PlannerContext, member: MemberName): RemovalFacts | null {
  const removal = input.maintenance?.find((one) => one.member === member)?.removal;
  return removal?.ok === true ? removal.value : null;
}
