/** The rules for snapd's changes that are in progress or have failed. */
import { getMemberTime } from '../../cluster/freshness.ts';
import { isReady } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import type { FindingData } from '../../finding/finding-kinds.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { SnapChangesParams } from '../../finding/kinds/snap-changes.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { snapEvidence } from '../shared/rule-helpers.ts';
import {
  changeEvidence,
  findFailedRefresh,
  hasActiveChange,
  isStoppedByRefresh,
  listActiveChanges,
} from '../shared/snap-state.ts';
import { acrossMembers, has, hasInstallation, INSTALLATION, type SourceTable } from '../shared/sources.ts';

const UNDOING: ReadonlySet<string> = new Set(['Undo', 'Undoing', 'Abort']);

/** A snapd change older than this counts as stuck. Even a refresh with a slow download takes less time. */
const STUCK_AFTER_MS = 30 * 60_000;

function isUndoing(node: ReachableMember): boolean {
  return listActiveChanges(node).every(({ status }) => UNDOING.has(status));
}

/** Returns the age in ms of the oldest snapd change in progress, or null if snapd's API reported no start time. */
function getOldestChangeAgeMs(node: ReachableMember): number | null {
  const startTimes = listActiveChanges(node).flatMap((change) => change.begun ?? []);
  return startTimes.length === 0 ? null : getMemberTime(node.observation) - Math.min(...startTimes);
}

/** Returns the start time of a change in progress as snapd prints it (member's clock), or null if none was printed. */
function findPrintedStartTime(affected: readonly ReachableMember[]): string | null {
  const [since] = affected.flatMap((node) =>
    listActiveChanges(node).flatMap(({ spawn }) => (spawn === null ? [] : [toSingleLine(spawn)])),
  );
  return since ?? null;
}

export function snapChangeRules(context: DiagnosisContext): readonly Finding[] {
  const busy = context.reached.filter(hasActiveChange);
  // snapd's "Start snap services" task blocks until LXD is ready. If the daemon is not ready, the pending change is
  // only a symptom.
  const blocked = busy.filter((node) => node.phase === 'waiting' || node.phase === 'crash-looping');
  const unblocked = busy.filter((node) => !blocked.includes(node));
  const halted = unblocked.filter(isStoppedByRefresh);
  const stuck = unblocked.filter(
    (node) => !halted.includes(node) && (getOldestChangeAgeMs(node) ?? 0) > STUCK_AFTER_MS,
  );
  const progressing = unblocked.filter((node) => !halted.includes(node) && !stuck.includes(node));
  return [
    ...checkStoppedByRefresh(context, halted),
    ...stuck.flatMap((node) => {
      const params = {
        of: 'stuck',
        change: listActiveChanges(node)[0]?.id ?? '',
        forMs: getOldestChangeAgeMs(node) ?? 0,
      } as const;
      return buildChangeFindings(context, [node], {
        kind: 'refresh-in-progress',
        members: [node.member],
        says: params,
      });
    }),
    ...buildChangeFindings(context, progressing, {
      kind: 'refresh-in-progress',
      members: memberNames(progressing),
      says: { of: 'moving', isUndoing: progressing.every(isUndoing) },
    }),
    ...buildChangeFindings(context, blocked, {
      kind: 'refresh-blocked-by-lxd',
      members: memberNames(blocked),
      says: {},
    }),
    ...checkFailedRefresh(context),
  ];
}

/**
 * Reports members whose LXD was stopped by a refresh. The finding covers them because no other rule explains why they
 * are offline.
 */
function checkStoppedByRefresh(context: DiagnosisContext, halted: readonly ReachableMember[]): readonly Finding[] {
  const ages = halted.flatMap((node) => getOldestChangeAgeMs(node) ?? []);
  const params = {
    of: 'halted',
    change: halted.flatMap(listActiveChanges)[0]?.id ?? '',
    forMs: ages.length === 0 ? null : Math.max(...ages),
    since: findPrintedStartTime(halted),
  } as const;
  const findings = buildChangeFindings(context, halted, {
    kind: 'refresh-in-progress',
    members: memberNames(halted),
    says: params,
  });
  return findings.map((finding) => ({ ...finding, covers: memberNames(halted) }));
}

function buildChangeFindings(
  context: DiagnosisContext,
  affected: readonly ReachableMember[],
  findingData: FindingData,
): readonly Finding[] {
  if (affected.length === 0) return [];
  const evidence = affected.flatMap((node) => listActiveChanges(node).map((change) => changeEvidence(node, change)));
  return [createFinding(findingData, { severity: 'warning', evidence })];
}

/**
 * Reports a failed refresh only if it still matters: the member is offline, or its revision differs from another
 * member's.
 */
function checkFailedRefresh(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const change = findFailedRefresh(node.facts);
    const peers = context.reached.filter(({ architecture }) => architecture === node.architecture);
    const revisions = new Set(peers.flatMap(({ revision }) => revision ?? []));
    return change === null || (isReady(node) && revisions.size < 2) ? [] : [{ ...node, change }];
  });
  return affected.map((node) => {
    const { member, change } = node;
    const agoMs = change.ended == null ? null : Math.max(0, getMemberTime(node.observation) - change.ended);
    return createFinding(
      { kind: 'refresh-failed', members: [member], says: { change: change.id, agoMs } },
      {
        severity: 'warning',
        evidence: [
          changeEvidence(node, change),
          ...(change.error == null ? [] : [snapEvidence(node, { shows: 'quote', text: change.error })]),
        ],
      },
    );
  });
}

export const SNAP_CHANGES_SOURCES: SourceTable<SnapChangesParams> = {
  'refresh-in-progress': INSTALLATION,
  'refresh-blocked-by-lxd': INSTALLATION,
  'refresh-failed': acrossMembers(hasInstallation, has('leftovers')),
};
