/**
 * The rules for evacuations, automatic healing and operations that never end. Healing evacuates any member that the
 * leader has not heard from. It does not check that the member's instances have stopped, and leaves no record that
 * tells it from an evacuation by hand.
 */
import { findHealing, findSilenceMs } from '../../cluster/freshness.ts';
import { listLiving } from '../../cluster/history.ts';
import { readPlacement, toInstanceLabel } from '../../cluster/instances.ts';
import { isOnline, isReady, servesDatabase } from '../../cluster/liveness.ts';
import { findOwnOperations, isSameOperation, MAX_OPERATION_MS } from '../../cluster/operations.ts';
import { findLeaderName } from '../../cluster/raft.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { EvacuationParams } from '../../finding/kinds/evacuation.ts';
import {
  type DiagnosisContext,
  getDaemonAgeMs,
  hasJustStarted,
  type MemberContext,
  type ReachableMember,
} from '../diagnosis-context.ts';
import {
  apiEvidence,
  binaryEvidence,
  getInstalledRelease,
  ownRowEvidence,
  reportIfAny,
} from '../shared/rule-helpers.ts';
import { findAbandonedStatus } from '../shared/abandoned-status.ts';
import { listStoppedByEvacuation } from '../shared/evacuated-instances.ts';
import { findEvacuationTime, isParked } from '../shared/parked-members.ts';
import { has, hasBuild, NODES_TABLE, onAnyMember, onMember, type SourceTable } from '../shared/sources.ts';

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
  const ongoing = findOngoingEvacuations(context, memberNames(affected));
  const parked = memberNames(stuck.filter((node) => !healed.includes(node.member) && isParked(context, node)));
  const silences = stuck.flatMap((node) => findSilenceMs(node) ?? []);
  const silentMs = silences.length === 0 ? null : Math.max(...silences);
  return reportIfAny(affected, {
    kind: 'member-evacuated',
    says: {
      stuck: memberNames(stuck),
      silentMs,
      ...(stopped.length > 0 && { stopped }),
      ...(ongoing !== null && { ongoing }),
      ...(parked.length > 0 && { parked }),
      ...(findHealing(context.reached) !== null && { healed }),
    },
    severity: stuck.length > 0 ? 'warning' : 'info',
    evidence: ownRowEvidence(context, affected),
  });
}

/** A member counts as evacuated from the moment its evacuation begins. The operations of an offline one are leftovers. */
function findOngoingEvacuations(
  { reached }: DiagnosisContext,
  members: readonly string[],
): NonNullable<EvacuationParams['member-evacuated']['ongoing']> | null {
  if (members.length === 0) return null;
  const { moving } = readPlacement(reached);
  const busy = reached.filter((node) => members.includes(node.member) && isOnline(node) && moving.has(node.member));
  if (busy.length === 0) return null;
  const running = busy.flatMap(({ facts }) => facts.instances?.running ?? []).map(({ name }) => toInstanceLabel(name));
  return { members: memberNames(busy), running };
}

export function unfinishedWorkRules(context: DiagnosisContext): readonly Finding[] {
  return context.reached.flatMap((node) => [...checkStateChange(context, node), ...checkOperations(context, node)]);
}

function checkStateChange(context: DiagnosisContext, node: ReachableMember): readonly Finding[] {
  const status = findAbandonedStatus(context, node);
  if (status === null) return [];
  const of = status === 'Evacuating' ? 'evacuation' : status === 'Restoring' ? 'restore' : 'unknown';
  return [
    createFinding(
      { kind: 'evacuation-unfinished', members: [node.member], says: { of, status: toSingleLine(status) } },
      { severity: 'warning', evidence: ownRowEvidence(context, [node]) },
    ),
  ];
}

function checkOperations({ observation }: DiagnosisContext, node: ReachableMember): readonly Finding[] {
  const current = findOwnOperations(node) ?? [];
  const overdue = (observation.known?.operations ?? [])
    .filter((known) => current.some((operation) => isSameOperation(operation, known)))
    .map(({ id, since }) => ({ id, ageMs: observation.endedAt - since }))
    .filter(({ ageMs }) => ageMs >= MAX_OPERATION_MS);
  return overdue.map((says) =>
    createFinding(
      { kind: 'operation-stuck', members: [node.member], says },
      { severity: 'warning', subjects: [{ member: node.member, subject: says.id }], evidence: [] },
    ),
  );
}

export function healingRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkThreatened(context), ...checkLeaderNetworks(context)];
}

/** Returns about how long ago healing would have evacuated the member, or null if it cannot have. */
function findHealedAgoMs(context: DiagnosisContext, node: MemberContext): number | null {
  const agoMs = (findSilenceMs(node) ?? 0) - (findHealing(context.reached)?.thresholdS ?? Infinity) * 1000;
  if (node.liveRow?.state !== 'evacuated' || agoMs <= 0) return null;
  return findEvacuationTime(context, node) < context.observation.endedAt - agoMs ? null : agoMs;
}

function checkThreatened(context: DiagnosisContext): readonly Finding[] {
  const healing = findHealing(context.reached);
  const cutOff = memberNames(context.reached.filter((node) => findSilenceMs(node) !== null && !hasJustStarted(node)));
  const affected = listLiving(context.members).filter(
    (node) => node.liveRow?.state !== 'evacuated' && (!isReady(node) || cutOff.includes(node.member)),
  );
  if (healing === null) return [];
  const { node, thresholdS } = healing;
  return reportIfAny(affected, {
    kind: 'healing-on',
    says: { thresholdS },
    severity: 'warning',
    evidence: [apiEvidence(node, { shows: 'healing', thresholdS })],
  });
}

/** In these releases, the leader stops its own networks when it heals another member (canonical/lxd#16642). */
const STOPS_OWN_NETWORKS: ReadonlySet<string | null> = new Set(['5.21.4', '6.5']);

/** A restart ends the fault and moves the leadership, so after any restart the former leader is unknown. */
function checkLeaderNetworks(context: DiagnosisContext): readonly Finding[] {
  const healed = context.members.filter((node) => findHealedAgoMs(context, node) !== null);
  const agoMs = Math.min(...healed.flatMap((node) => findHealedAgoMs(context, node) ?? []));
  const online = context.reached.filter(servesDatabase);
  const leader = online.find((node) => findLeaderName(node) === node.member);
  if (healed.length === 0 || leader === undefined) return [];
  const release = getInstalledRelease(leader);
  if (release === null || !STOPS_OWN_NETWORKS.has(release)) return [];
  if (online.some((node) => (getDaemonAgeMs(node) ?? Infinity) < agoMs)) return [];
  return [
    createFinding(
      { kind: 'healing-stopped-networks', members: [leader.member], says: { release, healed: memberNames(healed) } },
      {
        severity: 'warning',
        evidence: [binaryEvidence(leader), ...ownRowEvidence(context, healed)],
      },
    ),
  ];
}

export const EVACUATION_SOURCES: SourceTable<EvacuationParams> = {
  'member-evacuated': NODES_TABLE,
  'evacuation-unfinished': onMember(isOnline, has('clusterList', 'records')),
  'operation-stuck': onMember(
    (node, _, { subject }) => findOwnOperations(node)?.every(({ id }) => id !== subject) === true,
  ),
  'healing-on': onAnyMember(isOnline, has('settings')),
  'healing-stopped-networks': onMember(isOnline, hasBuild, has('clusterList', 'settings')),
};
