/**
 * Guards about who the members are: all of them answered, each is the one that is meant, and configuration, `nodes` and
 * `raft_nodes` speak of the same cluster. A patch by row id on the wrong cluster is the worst that Lockstep could do.
 */
import type { NodeRow } from '../../observation/observation.ts';
import { guardHeld } from './guard-held.ts';
import { whereTrue, when, type Reason } from './reasons.ts';
import type { PlannerView, ReachedMember } from './view.ts';

export function guardMembers(view: PlannerView): readonly Reason[] {
  return [
    ...guardHeld(view),
    ...guardReach(view),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.install === 'absent',
      'lxd-missing',
      (members) => ({ of: 'no-lxd', members }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.install === 'not-a-snap',
      'not-a-snap',
      (members) => ({ of: 'not-the-snap', members }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.clustered === false,
      'not-clustered',
      (members) => ({ of: 'no-cluster', members }),
    ),
    ...guardRows(view),
    ...guardRaft(view),
    ...guardAddresses(view),
    ...guardCertificates(view),
  ];
}

/** What diagnosis found to be in the way, each with the code of its own; the rest did not answer, or with nothing that can be read. */
const KNOWN = ['host-key-changed', 'auth-failed', 'sudo-refused'] as const;
type InTheWay = (typeof KNOWN)[number] | 'member-unreachable';

function guardReach(view: PlannerView): readonly Reason[] {
  const unread = view.members.filter(({ facts }) => facts === null);
  const wayOf = (name: string): InTheWay =>
    KNOWN.find((kind) =>
      view.input.diagnosis.findings.some(
        (finding) => finding.kind === kind && finding.members.some((one) => one === name),
      ),
    ) ?? 'member-unreachable';
  return ([...KNOWN, 'member-unreachable'] as const).flatMap((code) =>
    whereTrue(
      unread,
      ({ member }) => wayOf(member) === code,
      code,
      (members) => ({ of: 'unread', members, why: code }),
    ),
  );
}

function guardRows(view: PlannerView): readonly Reason[] {
  const rows = view.rows?.rows ?? null;
  if (rows === null) {
    return [{ code: 'probe-incomplete', says: { of: 'no-table' } }];
  }
  const strangers = rows.filter(({ name }) => !view.members.some(({ member }) => member === name));
  const missing = view.members.filter(({ member }) => !rows.some(({ name }) => name === member));
  // A serving member has the table itself: what an older copy lacks proves nothing while that answer can still come.
  const outdated = view.rows?.source !== 'live' && view.reached.some(({ phase }) => phase === 'serving');
  return [
    ...whereTrue(
      missing,
      () => outdated,
      'probe-incomplete',
      (members) => ({ of: 'no-row-in-copy', members }),
    ),
    ...whereTrue(
      missing,
      () => !outdated,
      'own-row-missing',
      (members) => ({ of: 'no-row', members }),
    ),
    ...when(strangers.length > 0, 'inventory-mismatch', { of: 'strangers', rows: strangers.length }),
    ...whereTrue(
      rows
        .map((row) => ({ ...row, member: view.members.find(({ member }) => member === row.name)?.member }))
        .flatMap(({ member, state }) => (member === undefined ? [] : [{ member, state }])),
      ({ state }) => state === 'pending' || state === 'unknown',
      'member-pending',
      (members) => ({ of: 'rows-pending', members }),
    ),
  ];
}

/** Compared by address: older databases hold no names in `raft_nodes`. */
function guardRaft(view: PlannerView): readonly Reason[] {
  const rows = view.rows?.rows ?? [];
  const known = addressesOf(rows);
  const wrong = view.reached.some(({ facts }) => {
    if (facts.raft === null || facts.raft.length === 0 || rows.length === 0) return false;
    const raft = addressesOf(facts.raft);
    return raft.length !== known.length || raft.some((address, index) => address !== known[index]);
  });
  return when(wrong, 'inventory-mismatch', { of: 'tables-differ' });
}

/** A host must be the member that configuration says it is, and no host may stand twice. */
function guardAddresses(view: PlannerView): readonly Reason[] {
  const rows = view.rows?.rows ?? [];
  const addresses = view.reached.map(({ facts }) => facts.clusterAddress).filter((address) => address !== null);
  return [
    ...whereTrue(
      view.reached,
      (member) => isSomebodyElse(member, rows),
      'inventory-mismatch',
      (members) => ({ of: 'somebody-else', members }),
    ),
    ...when(new Set(addresses).size !== addresses.length, 'inventory-mismatch', { of: 'same-host' }),
  ];
}

/** Names and addresses may be equal in two clusters, the certificate is not. Where it could not be read nothing is said. */
function guardCertificates(view: PlannerView): readonly Reason[] {
  const read = view.reached.map(({ facts }) => facts.clusterCertificate).filter((one) => one !== null);
  return when(new Set(read).size > 1, 'inventory-mismatch', { of: 'certificates-differ' });
}

function isSomebodyElse({ facts, member }: ReachedMember, rows: readonly NodeRow[]): boolean {
  const serverName = facts.api?.serverName ?? null;
  if (serverName !== null && serverName !== member) return true;
  const row = rows.find(({ address }) => address === facts.clusterAddress);
  return row !== undefined && row.name !== member;
}

function addressesOf(nodes: readonly { readonly address: string }[]): readonly string[] {
  return nodes.map(({ address }) => address).sort();
}
