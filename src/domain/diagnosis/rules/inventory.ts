/**
 * The rules for differences between the configuration, the nodes table and raft. A row holds the member's cluster
 * address, which may differ from its SSH host, so names are compared only with names and cluster addresses only with
 * cluster addresses. The configuration is compared with the table only if the cluster agrees with itself about that
 * table.
 */
import { findSilenceMs, isLive, isPending } from '../../cluster/freshness.ts';
import { isOnline } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { InventoryMismatch, InventoryParams, UnconfiguredMember } from '../../finding/kinds/inventory.ts';
import type { MemberRow } from '../../observation/observation.ts';
import {
  type DiagnosisContext,
  findCurrentFatal,
  hasNotJoined,
  type MemberContext,
  type ReachableMember,
} from '../diagnosis-context.ts';
import { pickNewestLine } from '../facts/log-analysis.ts';
import {
  apiEvidence,
  failureEvidence,
  logEvidence,
  ownRowEvidence,
  reportIfAny,
  rowEvidence,
  sshEvidence,
} from '../shared/rule-helpers.ts';
import {
  getReportedName,
  isOrdinaryChange,
  isTableUndisputed,
  listForeignMembers,
  listRemovedMembers,
} from '../shared/cluster-identity.ts';
import { acrossMembers, has, MEMBERSHIP, type SourceTable } from '../shared/sources.ts';

export function inventoryRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkInventory(context), ...checkOrphanedRaftNodes(context), ...checkOwnRow(context)];
}

/** An inventory mismatch and the evidence for it. */
interface MismatchWithEvidence {
  readonly mismatch: InventoryMismatch;
  readonly evidence: readonly Evidence[];
}

function checkInventory(context: DiagnosisContext): readonly Finding[] {
  const mismatches = [
    ...findDuplicateHosts(context),
    ...findDuplicateAddresses(context),
    ...findNameMismatches(context),
    ...(isTableUndisputed(context)
      ? [...findAddressMismatches(context), ...findMissingRows(context), ...findUnknownRows(context)]
      : []),
    ...findForeignHosts(context),
  ];
  if (mismatches.length === 0) return [];
  const mismatched = mismatches.flatMap(({ mismatch }) => (mismatch.of === 'unknown-rows' ? [] : mismatch.members));
  const added = mismatches.flatMap(({ mismatch }) => (mismatch.of === 'unknown-rows' ? mismatch.rows : []));
  const affected = context.members.filter(({ member }) => mismatched.includes(member));
  return [
    createFinding(
      {
        kind: 'inventory-mismatch',
        members: memberNames(affected),
        says: { misfits: mismatches.map(({ mismatch }) => mismatch), isOldCopy: context.rows?.source === 'disk' },
      },
      {
        severity: mismatches.every(({ mismatch }) => isOrdinaryChange(mismatch)) ? 'warning' : 'critical',
        subjects: [
          ...affected.map(({ member }) => ({ member, subject: null })),
          ...added.map(({ name }) => ({ member: null, subject: name })),
        ],
        evidence: mismatches.flatMap(({ evidence }) => evidence),
      },
    ),
  ];
}

function findDuplicateHosts(context: DiagnosisContext): readonly MismatchWithEvidence[] {
  const groups = findDuplicates(
    context.members,
    (memberContext) => `${memberContext.observation.host.toLowerCase()} ${memberContext.observation.port}`,
  );
  return groups.map((group) => ({
    mismatch: { of: 'same-host', members: memberNames(group) },
    evidence: group.map((memberContext) => ({
      member: memberContext.member,
      source: 'ssh' as const,
      at: null,
      says: { shows: 'configured-host', host: memberContext.observation.host, port: memberContext.observation.port },
    })),
  }));
}

/** Finds configured members that are really the same host, because they report the same cluster address. */
function findDuplicateAddresses(context: DiagnosisContext): readonly MismatchWithEvidence[] {
  const groups = findDuplicates(context.reached, (memberContext) => memberContext.facts.clusterAddress);
  return groups.map((group) => ({
    mismatch: { of: 'same-address', members: memberNames(group) },
    evidence: group.flatMap((memberContext) => ownAddressEvidence(memberContext)),
  }));
}

/**
 * Compares each configured name with the name that the member reports, from its API or else from its local raft node
 * list.
 */
function findNameMismatches(context: DiagnosisContext): readonly MismatchWithEvidence[] {
  return context.reached.flatMap((memberContext) => {
    const newName = findNewName(context, memberContext);
    const reported = newName ?? getReportedName(memberContext);
    if (reported === null || !hasOtherName(context, memberContext)) return [];
    return [
      {
        mismatch: {
          of: 'other-name',
          members: [memberContext.member],
          name: toSingleLine(reported),
          ...(newName !== null && { isRenamed: true }),
        },
        evidence: [
          ...(reported === getReportedName(memberContext)
            ? [apiEvidence(memberContext, { shows: 'other-name', configured: memberContext.member, name: reported })]
            : [...ownAddressEvidence(memberContext), ...rowEvidence(context)]),
          sshEvidence(memberContext),
        ],
      },
    ];
  });
}

/** The row with the configured name is then not the host's, so the name is the only mismatch to report. */
function hasOtherName(context: DiagnosisContext, node: ReachableMember): boolean {
  const name = findNewName(context, node) ?? getReportedName(node) ?? node.member;
  return name !== node.member && !usesOldName(context, node);
}

/** A renamed member's row keeps its address. Its daemon can report the old name until it restarts. */
function findNewName(context: DiagnosisContext, node: ReachableMember): string | null {
  if (node.row !== null || !isLive(context.rows) || listForeignMembers(context).includes(node)) return null;
  const row = context.rows.rows.find(({ address }) => address === node.facts.clusterAddress);
  return row === undefined || isPending(row) || context.members.some(({ member }) => member === row.name)
    ? null
    : row.name;
}

/**
 * Finds members whose address is recorded in another member's row of the nodes table, for example because addresses
 * were swapped or moved.
 */
function findAddressMismatches(context: DiagnosisContext): readonly MismatchWithEvidence[] {
  return context.reached.flatMap((memberContext) => {
    const reported = memberContext.facts.clusterAddress;
    const { row } = memberContext;
    if (reported === null || row === null || row.address === reported || hasOtherName(context, memberContext))
      return [];
    const addressRow = context.rows?.rows.find((one) => one.address === reported);
    // An address that is in no row of the nodes table is reported as `own-row-missing`.
    if (addressRow === undefined) return [];
    return [
      {
        mismatch: { of: 'other-address', members: [memberContext.member] },
        evidence: [
          ...ownAddressEvidence(memberContext),
          {
            member: memberContext.member,
            source: 'row' as const,
            at: context.rows?.at ?? null,
            says: {
              shows: 'row-addresses' as const,
              rows: [row, addressRow].map(({ name, address }) => ({ name, address })),
            },
          },
        ],
      },
    ];
  });
}

/** Returns the hosts whose own state shows why the cluster does not list them. Each has a finding of its own. */
function listOutsiders(context: DiagnosisContext): readonly ReachableMember[] {
  return [
    ...listRemovedMembers(context),
    ...listForeignMembers(context),
    ...context.reached.filter((node) => hasNotJoined(context, node) || node.facts.install === 'absent'),
  ];
}

function findMissingRows(context: DiagnosisContext): readonly MismatchWithEvidence[] {
  const rows = context.rows;
  if (rows === null) return [];
  const outsiders = memberNames([
    ...listOutsiders(context),
    ...context.reached.filter((node) => hasOtherName(context, node)),
  ]);
  const affected = context.members.filter(({ member, row }) => row === null && !outsiders.includes(member));
  if (affected.length === 0) return [];
  return [
    {
      mismatch: { of: 'no-row', members: memberNames(affected) },
      evidence: rowEvidence(context, rows.rows),
    },
  ];
}

function findUnknownRows(context: DiagnosisContext): readonly MismatchWithEvidence[] {
  const rows = listUnconfiguredRows(context);
  if (rows.length === 0) return [];
  return [
    {
      mismatch: { of: 'unknown-rows', rows: rows.map((row) => toUnconfiguredMember(context, row)) },
      evidence: rowEvidence(context, rows),
    },
  ];
}

const DEFAULT_SSH_PORT = 22;

function toUnconfiguredMember({ members, heartbeats }: DiagnosisContext, row: MemberRow): UnconfiguredMember {
  const address = toSingleLine(row.address);
  const [port = DEFAULT_SSH_PORT, ...otherPorts] = new Set(members.map(({ observation }) => observation.port));
  const name = toSingleLine(row.name);
  const usesNames = members.every(({ member, observation }) => observation.host === member);
  const ip = /^\[(.+)\](?::\d+)?$/.exec(address)?.[1] ?? /^([^:]+):\d+$/.exec(address)?.[1] ?? address;
  return {
    name,
    ...(findSilenceMs({ heartbeat: heartbeats.get(row.name) ?? null }) !== null && { isOffline: true }),
    address,
    host: usesNames ? name : ip,
    port: port === DEFAULT_SSH_PORT || otherPorts.length > 0 ? null : port,
  };
}

/**
 * Returns the rows of the nodes table whose member is not in the configuration. Pending rows are ignored because those
 * members are still joining. A host that is configured under a wrong name is reported as `other-name` instead, because
 * it must be renamed and not added again.
 */
function listUnconfiguredRows(context: DiagnosisContext): readonly MemberRow[] {
  const identified = context.reached.filter((memberContext) => !usesOldName(context, memberContext));
  const configured = new Set<string | null>([
    ...memberNames(context.members),
    ...identified.map((node) => findNewName(context, node) ?? getReportedName(node)),
  ]);
  return (context.rows?.rows ?? []).filter((row) => !isPending(row) && !configured.has(row.name));
}

/**
 * Reports raft nodes that have no row in the nodes table but are still part of the raft configuration. Heartbeats do
 * not carry such a node, so only the leader's list keeps it. If the leader is unknown, the list of the member that
 * supplied the live table is used.
 */
function checkOrphanedRaftNodes(context: DiagnosisContext): readonly Finding[] {
  const rows = context.rows;
  const supplier = context.reached.find(({ member }) => member === rows?.member);
  const leader = supplier?.facts.clusterList?.find(({ isLeader }) => isLeader === true)?.name;
  const reader = context.reached.find(({ member, facts }) => member === leader && facts.raft !== null) ?? supplier;
  if (!isLive(rows) || reader === undefined) return [];
  const rowAddresses = new Set(rows.rows.map((row) => row.address));
  const orphans = (reader.facts.raft ?? []).filter((raftNode) => !rowAddresses.has(raftNode.address));
  if (orphans.length === 0) return [];
  const hasVote = orphans.some(({ role }) => role === 'voter');
  return [
    createFinding(
      {
        kind: 'raft-node-left-over',
        members: [reader.member],
        says: { addresses: orphans.map(({ address }) => address), hasVote },
      },
      {
        severity: hasVote ? 'critical' : 'warning',
        evidence: orphans.map((raftNode) => ({
          member: reader.member,
          source: 'row' as const,
          at: rows.at,
          says: { shows: 'raft-node', id: raftNode.id, address: raftNode.address, role: raftNode.role },
        })),
      },
    ),
  ];
}

function findForeignHosts(context: DiagnosisContext): readonly MismatchWithEvidence[] {
  const foreign = listForeignMembers(context);
  if (foreign.length === 0) return [];
  const clustered = context.reached.filter(({ facts }) => facts.clustered !== false);
  return [
    {
      mismatch: {
        of: foreign.length === clustered.length ? 'separate-clusters' : 'other-cluster',
        members: memberNames(foreign),
      },
      evidence: clustered.flatMap((node) => {
        const hash = node.facts.clusterCertificate;
        return hash === null ? ownAddressEvidence(node) : [apiEvidence(node, { shows: 'certificate', hash })];
      }),
    },
  ];
}

/**
 * Reports members whose address is in no row of the nodes table. LXD's `UPDATE nodes … WHERE address = ?` then matches
 * nothing, and the daemon cannot start regardless of its version.
 */
function checkOwnRow(context: DiagnosisContext): readonly Finding[] {
  const outsiders = listOutsiders(context);
  const affected = context.reached.filter(
    (node) => !outsiders.includes(node) && (failsOnAddress(node) || isAddressUnrecorded(context, node)),
  );
  return reportIfAny(affected, {
    kind: 'own-row-missing',
    says: {},
    severity: 'critical',
    evidence: affected.flatMap((node) => [...ownAddressEvidence(node), ...failureEvidence(node, 'address_mismatch')]),
  });
}

function failsOnAddress(memberContext: ReachableMember): boolean {
  return findCurrentFatal(memberContext)?.pattern === 'address_mismatch';
}

function isAddressUnrecorded(context: DiagnosisContext, memberContext: ReachableMember): boolean {
  const reported = memberContext.facts.clusterAddress;
  const { rows } = context;
  if (reported === null || !isLive(rows) || memberContext.facts.clustered === false) return false;
  return rows.rows.every((row) => row.address !== reported) && isTableUndisputed(context);
}

function ownAddressEvidence(memberContext: ReachableMember): readonly Evidence[] {
  const address = memberContext.facts.clusterAddress;
  return address === null ? [] : [apiEvidence(memberContext, { shows: 'own-address', address })];
}

function findDuplicates<T extends MemberContext>(
  members: readonly T[],
  key: (memberContext: T) => string | null,
): readonly (readonly T[])[] {
  const keys = [...new Set(members.map(key))].filter((one) => one !== null);
  return keys
    .map((one) => members.filter((memberContext) => key(memberContext) === one))
    .filter((group) => group.length > 1);
}

/**
 * After `lxc cluster rename`, a daemon keeps its old name until it restarts. The row of the nodes table with its
 * address identifies the member.
 */
function usesOldName({ rows }: DiagnosisContext, node: ReachableMember): boolean {
  const { api, clusterAddress } = node.facts;
  const ownRow = rows?.rows.find((row) => row.address === clusterAddress);
  return api !== null && api.serverName !== null && api.serverName !== node.member && ownRow?.name === node.member;
}

export function checkOutdatedName(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => usesOldName(context, node));
  return reportIfAny(affected, {
    kind: 'name-outdated',
    says: { oldNames: affected.map((node) => node.facts.api?.serverName ?? '') },
    severity: 'warning',
    evidence: [
      ...affected.map((node) => apiEvidence(node, { shows: 'own-name', name: node.facts.api?.serverName ?? '' })),
      ...ownRowEvidence(context, affected),
      ...affected.flatMap((node) => {
        const line = pickNewestLine(node.facts.log.filter(({ text }) => text.includes('Missing event connection')));
        return line === null ? [] : [logEvidence(node.member, line)];
      }),
    ],
  });
}

export const INVENTORY_SOURCES: SourceTable<InventoryParams> = {
  'inventory-mismatch': acrossMembers(has('clustered'), has('api'), isOnline),
  'own-row-missing': MEMBERSHIP,
  'raft-node-left-over': acrossMembers((node) => isOnline(node) && node.facts.raft !== null),
  'name-outdated': MEMBERSHIP,
};
