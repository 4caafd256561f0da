/**
 * Rules for LXD's automatic healing, which evacuates any member that the leader has not heard from. It does not check
 * that the member's instances have stopped, and leaves no record that tells it from an evacuation by hand.
 */
import {
  getDaemonAgeMs,
  hasJustStarted,
  type DiagnosisContext,
  type MemberContext,
  type ReachableMember,
} from './diagnosis-context.ts';
import { createFinding, type Finding } from '../finding/finding.ts';
import { findSilenceMs } from './connectivity.ts';
import { listLiving } from '../cluster/history.ts';
import { hasLiveDatabase, isMemberOnline } from './version-skew.ts';
import { apiEvidence, binaryEvidence, getInstalledRelease, memberNames, rowEvidence } from './rule-helpers.ts';
import { buildNextCommand } from '../finding/remediation.ts';

export function healingRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkThreatened(context), ...checkLeaderNetworks(context)];
}

/** Returns `cluster.healing_threshold` in seconds and the member that reported it, or null if healing is off. */
export function findHealing({
  reached,
}: DiagnosisContext): { readonly node: ReachableMember; readonly thresholdS: number } | null {
  const settings = reached.map((node) => ({ node, thresholdS: node.facts.settings?.healingThresholdS ?? 0 }));
  return settings.find(({ thresholdS }) => thresholdS > 0) ?? null;
}

/** Returns about how long ago healing would have evacuated the member, or null if it has not been silent long enough. */
export function findHealedAgoMs(context: DiagnosisContext, node: MemberContext): number | null {
  const agoMs = (findSilenceMs(context, node) ?? 0) - (findHealing(context)?.thresholdS ?? Infinity) * 1000;
  return node.row?.state === 'evacuated' && agoMs > 0 ? agoMs : null;
}

function checkThreatened(context: DiagnosisContext): readonly Finding[] {
  const healing = findHealing(context);
  const isCutOff = ({ member }: MemberContext): boolean =>
    context.reached.some(
      (node) => node.member === member && findSilenceMs(context, node) !== null && !hasJustStarted(node),
    );
  const affected = listLiving(context.members).filter(
    (node) => node.row?.state !== 'evacuated' && (!isMemberOnline(node) || isCutOff(node)),
  );
  if (healing === null || affected.length === 0) return [];
  const { node, thresholdS } = healing;
  return [
    createFinding(
      { kind: 'healing-on', members: memberNames(affected), says: { thresholdS } },
      {
        severity: 'warning',
        evidence: [apiEvidence(node, { shows: 'healing', thresholdS })],
        command: buildNextCommand('recover', context.cluster, { 'dry-run': true }),
      },
    ),
  ];
}

/** In these releases, the leader stops its own networks when it heals another member (canonical/lxd#16642). */
const STOPS_OWN_NETWORKS: ReadonlySet<string | null> = new Set(['5.21.4', '6.5']);

/** A restart ends the fault and moves the leadership, so after any restart the former leader is unknown. */
function checkLeaderNetworks(context: DiagnosisContext): readonly Finding[] {
  const healed = context.members.filter((node) => findHealedAgoMs(context, node) !== null);
  const agoMs = Math.min(...healed.flatMap((node) => findHealedAgoMs(context, node) ?? []));
  const online = context.reached.filter((node) => isMemberOnline(node) && hasLiveDatabase(node));
  const leader = online.find(({ member, facts }) =>
    facts.clusterList?.some(({ name, isLeader }) => isLeader && name === member),
  );
  if (healed.length === 0 || leader === undefined) return [];
  const release = getInstalledRelease(leader);
  if (release === null || !STOPS_OWN_NETWORKS.has(release)) return [];
  if (online.some((node) => (getDaemonAgeMs(node) ?? Infinity) < agoMs)) return [];
  return [
    createFinding(
      { kind: 'healing-stopped-networks', members: [leader.member], says: { release, healed: memberNames(healed) } },
      {
        severity: 'warning',
        evidence: [
          binaryEvidence(leader),
          ...rowEvidence(
            context,
            healed.flatMap(({ row }) => row ?? []),
          ),
        ],
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}
