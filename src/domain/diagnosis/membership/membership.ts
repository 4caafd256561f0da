/**
 * Rules for cluster membership: a member has no LXD, has an LXD that is not the snap, is not clustered, is evacuated or
 * is still joining. The facts come from the host's probe output or from the state in its row of the nodes table.
 */
import { type Finding, createFinding } from '../../finding/finding.ts';
import { findSilenceMs, findHealing, isPending } from '../../cluster/freshness.ts';
import type { BuildDifference } from '../../finding/shared-params.ts';
import { findBuildDifference } from '../daemon/circumstances.ts';
import {
  findFormerAddress,
  hasJustStarted,
  hasNotJoined,
  isStandalone,
  type DiagnosisContext,
  type ReachableMember,
} from '../diagnosis-context.ts';
import { getOutageSeverity } from '../versions/version-skew.ts';
import { apiEvidence, getErrorText, ownRowEvidence, rowEvidence, snapEvidence, reportIfAny } from '../rule-helpers.ts';
import { findHealedAgoMs } from '../host/healing.ts';
import { findAbandonedStatus } from './unfinished-work.ts';
import { groupCopies, readPlacement, toInstanceLabel } from '../../cluster/instances.ts';
import { isReady } from '../../cluster/liveness.ts';
import { getAddressHost } from '../../cluster/raft.ts';
import { listLiving } from '../../cluster/history.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';

export function checkLxdMissing(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => node.facts.install === 'absent');
  return reportIfAny(affected, {
    kind: 'lxd-missing',
    says: { isListed: affected.every(({ row }) => row !== null) },
    severity: 'critical',
    evidence: affected.map((node) => snapEvidence(node, { shows: 'no-lxd' })),
  });
}

export function checkNotSnap(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => node.facts.install === 'not-a-snap');
  return reportIfAny(affected, {
    kind: 'not-a-snap',
    says: {},
    severity: getOutageSeverity(context),
    evidence: affected.map((node) => snapEvidence(node, { shows: 'not-the-snap' })),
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

/**
 * Reports evacuated members and lists those that are offline. LXD skips evacuated rows in its version check and does
 * not show these members as blocked, so their problems would otherwise stay hidden. A dump on disk may have been written
 * during an evacuation that ended long ago.
 */
export function checkEvacuated(context: DiagnosisContext): readonly Finding[] {
  const unfinished = memberNames(context.reached.filter((node) => findAbandonedStatus(context, node) !== null));
  const affected = listLiving(context.members).filter(
    ({ member, liveRow }) => liveRow?.state === 'evacuated' && !unfinished.includes(member),
  );
  const justStarted = memberNames(context.reached.filter(hasJustStarted));
  const healed = memberNames(affected.filter((node) => findHealedAgoMs(context, node) !== null));
  const stuck = affected.filter(
    (node) =>
      (node.reachable && !isReady(node)) || (findSilenceMs(node) !== null && !justStarted.includes(node.member)),
  );
  const stopped = listStoppedByEvacuation(context, memberNames(affected));
  const silences = stuck.flatMap((node) => findSilenceMs(node) ?? []);
  const silentMs = silences.length === 0 ? null : Math.max(...silences);
  return reportIfAny(affected, {
    kind: 'member-evacuated',
    says: {
      stuck: memberNames(stuck),
      silentMs,
      ...(stopped.length > 0 && { stopped }),
      ...(findHealing(context.reached) !== null && { healed }),
    },
    severity: stuck.length > 0 ? 'warning' : 'info',
    evidence: ownRowEvidence(context, affected),
  });
}

/** The records do not show whether the evacuation was to leave these instances there, or broke off before it moved them. */
function listStoppedByEvacuation({ reached }: DiagnosisContext, members: readonly string[]): readonly string[] {
  if (members.length === 0) return [];
  const { locations, stopped, moving } = readPlacement(reached);
  const copies = groupCopies(reached);
  const listed = memberNames(
    reached.filter(({ member, facts }) => members.includes(member) && facts.instances !== null),
  );
  const settled = new Set<string>(listed.filter((member) => !moving.has(member)));
  return [...locations]
    .filter(([name, member]) => settled.has(member) && stopped?.has(name) === false && !copies.has(name))
    .map(([name]) => toSingleLine(toInstanceLabel(name)));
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
