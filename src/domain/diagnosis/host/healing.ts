/**
 * Rules for LXD's automatic healing, which evacuates any member that the leader has not heard from. It does not check
 * that the member's instances have stopped, and leaves no record that tells it from an evacuation by hand.
 */
import { getDaemonAgeMs, hasJustStarted, type DiagnosisContext, type MemberContext } from '../diagnosis-context.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import { listLiving } from '../../cluster/history.ts';
import { apiEvidence, binaryEvidence, getInstalledRelease, ownRowEvidence, reportIfAny } from '../rule-helpers.ts';
import { memberNames } from '../../common/ids.ts';
import { servesDatabase, isReady } from '../../cluster/liveness.ts';
import { findHealing, findSilenceMs } from '../../cluster/freshness.ts';
import { findLeaderName } from '../../cluster/raft.ts';

export function healingRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkThreatened(context), ...checkLeaderNetworks(context)];
}

/** Returns about how long ago healing would have evacuated the member, or null if it has not been silent long enough. */
export function findHealedAgoMs(context: DiagnosisContext, node: MemberContext): number | null {
  const agoMs = (findSilenceMs(node) ?? 0) - (findHealing(context.reached)?.thresholdS ?? Infinity) * 1000;
  return node.liveRow?.state === 'evacuated' && agoMs > 0 ? agoMs : null;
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
