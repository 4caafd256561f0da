/**
 * The rules for a running daemon that would have another version after a restart. Its API extension count differs from
 * its row in the nodes table, or it runs a different binary than its next start will. In both cases the cluster
 * appears healthy until a daemon restarts.
 */
import { isLive, isPending } from '../../cluster/freshness.ts';
import { isReady } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import type { Finding } from '../../finding/finding.ts';
import type { LatentSkewParams } from '../../finding/kinds/latent-skew.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { isReplacedByOtherRelease, runsInstalledBinary } from '../facts/installed-binary.ts';
import { binaryEvidence, ownRowEvidence, reportIfAny, runningEvidence, snapEvidence } from '../shared/rule-helpers.ts';
import { ALL_VERSIONS, has, hasBuild, onMember, type SourceTable } from '../shared/sources.ts';
import { isBlockedBySkew, listMissingExtensions } from '../shared/version-skew.ts';

export function latentSkewRules(context: DiagnosisContext): readonly Finding[] {
  return [
    ...checkLatentSkew(context),
    ...checkOverwrittenBinary(context),
    ...checkRunningBinary(context),
    ...checkOrphanProcesses(context),
  ];
}

/**
 * Compares online daemons with their rows. This requires a live read of the nodes table, because an on-disk database
 * dump may predate a daemon's last start.
 */
function checkLatentSkew(context: DiagnosisContext): readonly Finding[] {
  if (!isLive(context.rows) || !context.pkg.comparesExtensionCount) return [];
  const skewed = context.reached.filter((node) => isReady(node) && getRowCountGap(node) !== 0);
  return reportIfAny(skewed, {
    kind: 'latent-skew',
    says: {
      counts: skewed.map((node) => ({
        member: node.member,
        runs: getDaemonCount(node) ?? 0,
        recorded: node.row?.apiExtensions ?? 0,
      })),
      isRowLow: skewed.some((node) => getRowCountGap(node) > 0),
      held: memberNames(context.reached.filter(isBlockedBySkew)),
    },
    severity: 'critical',
    covers: memberNames(context.reached),
    evidence: [...skewed.flatMap(runningEvidence), ...ownRowEvidence(context, skewed), ...skewed.map(binaryEvidence)],
    extensionsMissing: listLatentMissingExtensions(context, skewed),
  });
}

/**
 * Returns the API extension count that the running daemon uses for its row in the nodes table and for version checks,
 * or null if unknown.
 */
function getDaemonCount(node: ReachableMember): number | null {
  return node.running === null ? null : node.running.extensions + (node.facts.extensionBump ?? 0);
}

/**
 * Returns the daemon's API extension count minus the count in its row of the nodes table, or 0 if either is unknown.
 */
function getRowCountGap(node: ReachableMember): number {
  const count = getDaemonCount(node);
  // A pending row in the nodes table is written by the member that accepts the join, not by the joining member.
  if (count === null || node.row === null || isPending(node.row)) return 0;
  return count - node.row.apiExtensions;
}

/**
 * Returns the API extensions that the newest daemon in `skewed` has and that the first member with an older binary
 * lacks.
 */
function listLatentMissingExtensions(context: DiagnosisContext, skewed: readonly ReachableMember[]): readonly string[] {
  const highest = Math.max(...skewed.map((node) => node.running?.extensions ?? 0));
  const older = context.reached.find((node) => (node.installed?.extensions ?? highest) < highest);
  return listMissingExtensions(context, older, highest);
}

function checkOverwrittenBinary(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(({ facts }) => isReplacedByOtherRelease(facts));
  return reportIfAny(affected, {
    kind: 'running-differs-from-installed',
    says: { of: 'replaced', countsDiffer: true, affectsInstances: true },
    severity: 'critical',
    evidence: affected.flatMap((node) => [...runningEvidence(node), binaryEvidence(node)]),
  });
}

function checkRunningBinary(context: DiagnosisContext): readonly Finding[] {
  const skewed = context.reached.filter(
    (node) =>
      node.facts.unit?.activeState !== 'inactive' && runsDifferentBinary(node) && !isReplacedByOtherRelease(node.facts),
  );
  const countsDiffer = skewed.some((node) => node.running?.extensions !== node.installed?.extensions);
  return reportIfAny(skewed, {
    kind: 'running-differs-from-installed',
    says: { of: 'replaced', countsDiffer },
    severity: 'warning',
    evidence: skewed.flatMap((node) => [...runningEvidence(node), binaryEvidence(node)]),
  });
}

/**
 * Returns whether the daemon runs a different executable than the installed one, or the same path with a different API
 * extension count (replaced in place).
 */
function runsDifferentBinary(node: ReachableMember): boolean {
  const isInstalledBinary = runsInstalledBinary(node.facts);
  if (isInstalledBinary === false) return true;
  const running = node.facts.process?.extensions ?? null;
  return running !== null && node.installed?.source === 'binary' && running !== node.installed.extensions;
}

/**
 * Reports LXD processes that run while their unit is inactive or failed. systemd will neither stop nor restart them.
 */
function checkOrphanProcesses(context: DiagnosisContext): readonly Finding[] {
  const skewed = context.reached.filter((node) => {
    const state = node.facts.unit?.activeState;
    return (state === 'inactive' || state === 'failed') && node.facts.process !== null;
  });
  return reportIfAny(skewed, {
    kind: 'running-differs-from-installed',
    says: { of: 'orphan' },
    severity: 'critical',
    evidence: skewed.map((node) =>
      snapEvidence(node, {
        shows: 'orphan',
        active: node.facts.unit?.activeState ?? '',
        pid: node.facts.process?.pid ?? 0,
        exe: node.facts.process?.exe ?? null,
      }),
    ),
  });
}

export const LATENT_SKEW_SOURCES: SourceTable<LatentSkewParams> = {
  'latent-skew': ALL_VERSIONS,
  'running-differs-from-installed': onMember(hasBuild, has('process', 'unit'), isReady),
};
