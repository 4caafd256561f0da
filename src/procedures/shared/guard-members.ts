/**
 * Guards on cluster membership: no other Lockstep installation holds an unexpired lock, every member responded, each
 * host is the member that it is configured as, and the configuration, `nodes` and `raft_nodes` describe the same
 * cluster. Patching rows by ID on the wrong cluster is the worst mistake that Lockstep could make.
 */
import { refuseMembersIf, refuseIf, type Reason } from './reasons.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import { getLastKnown, isLive } from '../../domain/cluster/freshness.ts';
import type { MemberRow } from '../../domain/observation/observation.ts';
import { isOnline } from '../../domain/cluster/liveness.ts';
import { isUnprivileged, findForeignLock } from '../../domain/cluster/host-state.ts';

export function guardMembers(context: PlannerContext): readonly Reason[] {
  return [
    ...guardHosts(context),
    ...guardRows(context),
    ...guardRaft(context),
    ...guardAddresses(context),
    ...guardCertificates(context),
  ];
}

/** `guardMembers` compares only what could be read, which a recovery must make do with. Planned work can wait for all. */
export function guardIdentities({ reached }: PlannerContext): readonly Reason[] {
  return refuseMembersIf(reached, lacksIdentity, 'probe-incomplete', 'identity-unread');
}

function lacksIdentity(member: ReachedMember): boolean {
  const { api, raft, clusterCertificate } = member.facts;
  return isOnline(member) && (api === null || raft === null || clusterCertificate === null);
}

/** The guards that need no answer from LXD or its database. */
export function guardHosts(context: PlannerContext): readonly Reason[] {
  return [
    ...guardForeignLocks(context),
    ...guardReach(context),
    ...refuseMembersIf(context.reached, isUnprivileged, 'not-root', 'not-root'),
    ...refuseMembersIf(context.reached, ({ facts }) => facts.install === 'absent', 'lxd-missing', 'no-lxd'),
    ...refuseMembersIf(context.reached, ({ facts }) => facts.install === 'not-a-snap', 'not-a-snap', 'not-the-snap'),
    ...context.input.diagnosis.findings
      .filter(({ kind }) => kind === 'packaging-differs')
      .map((finding): Reason => ({ code: 'not-a-snap', says: { of: 'finding', finding, as: 'sentence' } })),
    ...refuseMembersIf(context.reached, ({ facts }) => facts.clustered === false, 'not-clustered', 'no-cluster'),
  ];
}

/**
 * Access failures that have their own refusal code. Any other member without a usable response is reported as
 * unreachable.
 */
const ACCESS_FAILURES = [
  'host-key-changed',
  'auth-failed',
  'sudo-refused',
  'program-missing',
  'program-refused',
] as const;
type AccessFailure = (typeof ACCESS_FAILURES)[number] | 'member-unreachable';

export function guardReach(context: PlannerContext): readonly Reason[] {
  const unread = context.members.filter(({ facts }) => facts === null);
  const getAccessFailure = (name: string): AccessFailure =>
    ACCESS_FAILURES.find((kind) =>
      context.input.diagnosis.findings.some(
        (finding) => finding.kind === kind && finding.members.some((one) => one === name),
      ),
    ) ?? 'member-unreachable';
  return ([...ACCESS_FAILURES, 'member-unreachable'] as const).flatMap((code) =>
    refuseMembersIf(
      unread,
      ({ member }) => getAccessFailure(member) === code,
      code,
      (members) => ({ of: 'unread', members, why: code }),
    ),
  );
}

function guardRows(context: PlannerContext): readonly Reason[] {
  const rows = context.rows?.rows ?? null;
  if (rows === null) {
    return [{ code: 'probe-incomplete', says: { of: 'no-table' } }];
  }
  const unconfiguredRows = rows.filter(({ name }) => !context.members.some(({ member }) => member === name));
  const missing = context.members.filter(({ member }) => !rows.some(({ name }) => name === member));
  // An online member has the live nodes table, so a row that is missing from an older copy proves nothing until the
  // live table has been read.
  const outdated = !isLive(context.rows) && context.reached.some(({ phase }) => phase === 'serving');
  return [
    ...refuseMembersIf(missing, () => outdated, 'probe-incomplete', 'no-row-in-copy'),
    ...refuseMembersIf(missing, () => !outdated, 'own-row-missing', 'no-row'),
    ...refuseIf(unconfiguredRows.length > 0, 'inventory-mismatch', { of: 'strangers', rows: unconfiguredRows.length }),
    ...refuseMembersIf(
      context.members,
      ({ row }) => row !== null && ['pending', 'unknown'].includes(getLastKnown(row).state),
      'member-pending',
      'rows-pending',
    ),
  ];
}

/** Compares `raft_nodes` with `nodes` by address, because older databases store no names in `raft_nodes`. */
function guardRaft(context: PlannerContext): readonly Reason[] {
  const rows = context.rows?.rows ?? [];
  const nodeAddresses = listSortedAddresses(rows);
  const wrong = context.reached.some(({ facts }) => {
    if (facts.raft === null || facts.raft.length === 0 || rows.length === 0) return false;
    const raft = listSortedAddresses(facts.raft);
    return raft.length !== nodeAddresses.length || raft.some((address, index) => address !== nodeAddresses[index]);
  });
  return refuseIf(wrong, 'inventory-mismatch', { of: 'tables-differ' });
}

/** Each host must be the member that the configuration says it is, and no host may be listed twice. */
export function guardAddresses(context: PlannerContext): readonly Reason[] {
  const rows = context.rows?.rows ?? [];
  const addresses = context.reached.map(({ facts }) => facts.clusterAddress).filter((address) => address !== null);
  return [
    ...refuseMembersIf(
      context.reached,
      (member) => isDifferentMember(member, rows),
      'inventory-mismatch',
      'somebody-else',
    ),
    ...refuseIf(new Set(addresses).size !== addresses.length, 'inventory-mismatch', { of: 'same-host' }),
  ];
}

/**
 * All members must have the same cluster certificate. Two clusters can share names and addresses, but not a
 * certificate. Unreadable certificates are ignored.
 */
export function guardCertificates(context: PlannerContext): readonly Reason[] {
  const certificates = context.reached.map(({ facts }) => facts.clusterCertificate).filter((one) => one !== null);
  return refuseIf(new Set(certificates).size > 1, 'inventory-mismatch', { of: 'certificates-differ' });
}

function isDifferentMember({ facts, member }: ReachedMember, rows: readonly MemberRow[]): boolean {
  const serverName = facts.api?.serverName ?? null;
  if (serverName !== null && serverName !== member) return true;
  const row = rows.find(({ address }) => address === facts.clusterAddress);
  return row !== undefined && row.name !== member;
}

function listSortedAddresses(nodes: readonly { readonly address: string }[]): readonly string[] {
  return nodes.map(({ address }) => address).sort();
}

function guardForeignLocks(context: PlannerContext): readonly Reason[] {
  const locks = listForeignLocks(context);
  return [
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => findForeignLock(facts.marker) !== null,
      'held-elsewhere',
      (members) => ({ of: 'held', members, markers: locks }),
    ),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.marker?.kind === 'unreadable',
      'marker-unreadable',
      'no-marker',
    ),
  ];
}

export function listForeignLocks(context: PlannerContext): readonly NonNullable<ReturnType<typeof findForeignLock>>[] {
  return context.reached.flatMap(({ facts }) => findForeignLock(facts.marker) ?? []);
}
