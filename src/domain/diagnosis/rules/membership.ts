/**
 * The rules for hosts that are outside the cluster, or that form a second one. The facts come from the host's probe
 * output or from the state in its row of the nodes table.
 */
import { findLiveRow, hasLiveRead, isPending } from '../../cluster/freshness.ts';
import { isReady } from '../../cluster/liveness.ts';
import { findLeaderName, getAddressHost } from '../../cluster/raft.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { MembershipParams } from '../../finding/kinds/membership.ts';
import type { BuildDifference } from '../../finding/shared-params.ts';
import {
  type DiagnosisContext,
  findFormerAddress,
  hasNotJoined,
  isStandalone,
  type ReachableMember,
} from '../diagnosis-context.ts';
import { listFailedDials } from '../shared/dial-errors.ts';
import { listFences } from '../shared/fence.ts';
import {
  apiEvidence,
  getErrorText,
  lineEvidence,
  ownRowEvidence,
  reportIfAny,
  rowEvidence,
} from '../shared/rule-helpers.ts';
import { findBuildDifference } from '../shared/circumstances.ts';
import { haveSeparateLeaders, listForeignMembers, listRemovedMembers } from '../shared/cluster-identity.ts';
import { acrossMembers, MEMBERSHIP, NODES_TABLE, type SourceTable } from '../shared/sources.ts';
import { getOutageSeverity } from '../shared/version-skew.ts';

export function checkSplit(context: DiagnosisContext): readonly Finding[] {
  const foreign = listForeignMembers(context);
  const readers = context.reached.filter(
    (node) => hasLiveRead(node) && node.facts.clustered !== false && !foreign.includes(node),
  );
  const groups: ReachableMember[][] = [];
  for (const node of readers) {
    const own = groups.find((group) => !group.some((other) => haveSeparateLeaders(context, node, other)));
    if (own === undefined) groups.push([node]);
    else own.push(node);
  }
  if (groups.length < 2) return [];
  const dead = memberNames(readers).filter((member) => context.declaredDead.includes(member));
  const removed = readers.filter((node) => readers.some((reader) => !findLiveRow(reader.facts.nodes, node.member)));
  return reportIfAny(readers, {
    kind: 'cluster-split',
    says: {
      groups: groups.map((group) => ({
        members: memberNames(group),
        leader: group.flatMap((node) => findLeaderName(node) ?? []).map(toSingleLine)[0] ?? null,
        instances: group.reduce((sum, { instances }) => sum + (instances ?? 0), 0),
      })),
      removed: removed.length === readers.length ? [] : memberNames(removed),
      ...(dead.length === 0 ? {} : { dead }),
    },
    severity: 'critical',
    evidence: readers.map((node) =>
      apiEvidence(node, {
        shows: 'cluster-view',
        leader: findLeaderName(node),
        members: (node.facts.nodes?.rows ?? []).map(({ name }) => name),
      }),
    ),
  });
}

export function checkRemoved(context: DiagnosisContext): readonly Finding[] {
  const affected = listRemovedMembers(context);
  const running = affected.filter(({ phase }) => phase !== 'stopped');
  const serving = context.reached.filter((node) => hasLiveRead(node) && node.row !== null);
  return reportIfAny(affected, {
    kind: 'member-removed',
    says: { running: memberNames(running), fences: listFences(running), serving: memberNames(serving) },
    severity: getOutageSeverity(context),
    evidence: [
      ...affected.flatMap((node) => [
        apiEvidence(node, { shows: 'own-address', address: node.facts.clusterAddress ?? '' }),
        ...lineEvidence(node, listFailedDials(node)[0]?.line),
      ]),
      ...rowEvidence(context),
    ],
  });
}

export function checkNotClustered(context: DiagnosisContext): readonly Finding[] {
  const reinstalled = context.reached.filter((node) => findFormerAddress(context, node) !== null);
  const outside = context.reached.filter((node) => hasNotJoined(context, node) && !reinstalled.includes(node));
  return [...reinstalled.map((node) => reportReinstalled(context, node)), ...reportNotJoined(context, outside)];
}

function listServing(context: DiagnosisContext): readonly ReachableMember[] {
  return context.reached.filter((node) => isReady(node) && !isStandalone(node) && node.row !== null);
}

/** Reports a member that the cluster still lists but that runs a standalone LXD, as after a reinstall. */
function reportReinstalled(context: DiagnosisContext, node: ReachableMember): Finding {
  const online = listServing(context);
  const isIdentified =
    getAddressHost(findFormerAddress(context, node) ?? '') === node.host || node.facts.hostname === node.member;
  return createFinding(
    {
      kind: 'not-clustered',
      members: [node.member],
      says: { of: 'empty', serving: memberNames(online), ...(isIdentified && { isIdentified }) },
    },
    {
      severity: getOutageSeverity(context),
      evidence: [apiEvidence(node, { shows: 'not-clustered' }), ...ownRowEvidence(context, [node])],
    },
  );
}

/** A join is refused unless the schema version and the number of API extensions are those of the cluster. */
function findJoinObstacles(
  context: DiagnosisContext,
  [node, ...others]: readonly ReachableMember[],
): { readonly differs?: BuildDifference; readonly said?: string } {
  if (node === undefined || others.length > 0) return {};
  const { installed } = node;
  const isRefused = context.rows?.rows.every(
    (row) =>
      installed !== null &&
      (row.apiExtensions !== installed.extensions || row.schema !== (installed.schema ?? row.schema)),
  );
  const differs = isRefused === true ? findBuildDifference(context, node) : null;
  const error = node.facts.log.findLast(
    ({ text }) => /\b(?:level=error|lvl=eror)\b/.test(text) && /join|cluster/i.test(text),
  );
  return { ...(differs !== null && { differs }), ...(error !== undefined && { said: getErrorText(error) }) };
}

/** A cluster of one that has lost its database looks the same, but earlier probes have found it clustered. */
function isStandaloneServer({ members, rows, observation: { known } }: DiagnosisContext): boolean {
  const wasStandalone = known?.problems.some(
    ({ kind, severity }) => kind === 'not-clustered' && severity === 'warning',
  );
  return rows === null && members.length === 1 && wasStandalone !== false;
}

function reportNotJoined(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  const evidence = affected.map((node) => apiEvidence(node, { shows: 'not-clustered' }));
  if (isStandaloneServer(context))
    return reportIfAny(affected, { kind: 'not-clustered', says: { of: 'standalone' }, severity: 'warning', evidence });
  const serving = memberNames(listServing(context));
  return reportIfAny(affected, {
    kind: 'not-clustered',
    says:
      context.rows === null ? { of: 'alone' } : { of: 'not-joined', ...findJoinObstacles(context, affected), serving },
    severity: getOutageSeverity(context),
    evidence,
  });
}

/** A join takes a few minutes at most. Early in it, the host becomes clustered. */
const MAX_JOIN_MS = 10 * 60_000;
const MAX_STANDALONE_JOIN_MS = 60_000;

/** The leader sends no heartbeats to a pending member, so its row keeps the time at which it was created. */
export function checkPending(context: DiagnosisContext): readonly Finding[] {
  const rows = (context.rows?.rows ?? []).filter(isPending);
  if (rows.length === 0) return [];
  const affected = context.members.filter((node) => isPending(node.row));
  const failed = rows.flatMap((row) => {
    const ageMs = context.heartbeats.get(row.name)?.ageMs ?? 0;
    const isAlone = context.reached.some((node) => node.member === row.name && isStandalone(node));
    return ageMs > (isAlone ? MAX_STANDALONE_JOIN_MS : MAX_JOIN_MS)
      ? [{ id: row.id, name: toSingleLine(row.name), ageMs }]
      : [];
  });
  const [via] = memberNames(listServing(context).filter((node) => !memberNames(affected).includes(node.member)));
  return [
    createFinding(
      {
        kind: 'member-pending',
        members: memberNames(affected),
        says: failed.length === 0 || via === undefined ? {} : { failed: { rows: failed, via } },
      },
      {
        severity: 'warning',
        evidence: rowEvidence(context, rows),
      },
    ),
  ];
}

export const MEMBERSHIP_SOURCES: SourceTable<MembershipParams> = {
  'not-clustered': MEMBERSHIP,
  'member-pending': NODES_TABLE,
  'member-removed': MEMBERSHIP,
  'cluster-split': acrossMembers((node) => hasLiveRead(node) || node.phase === 'stopped'),
};
