/**
 * Rules for snapd changes that affect LXD: changes in progress or stuck, changes blocked by LXD itself, failed
 * refreshes and pending reboots.
 */
import { type Evidence, type Finding, createFinding } from '../../finding/finding.ts';
import type { MemberFacts, SnapChange } from '../../observation/observation.ts';
import type { FindingData } from '../../finding/finding-kinds.ts';
import { type ReachableMember, type DiagnosisContext } from '../diagnosis-context.ts';
import { getMemberTime } from '../../cluster/freshness.ts';
import { snapEvidence } from '../rule-helpers.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { memberNames } from '../../common/ids.ts';
import { isReady } from '../../cluster/liveness.ts';

/**
 * Statuses of a snapd change that is in progress. `Wait` is excluded: such a change is finished except for a host
 * reboot.
 */
const IN_PROGRESS: ReadonlySet<string> = new Set(['Do', 'Doing', 'Undo', 'Undoing', 'Abort']);
const UNDOING: ReadonlySet<string> = new Set(['Undo', 'Undoing', 'Abort']);

/** A snapd change older than this counts as stuck. Even a refresh with a slow download takes less time. */
const STUCK_AFTER_MS = 30 * 60_000;

/**
 * Returns whether a snapd change affects or may affect LXD. A general refresh does not list its snaps in the summary.
 */
export function affectsLxd({ summary }: SnapChange): boolean {
  return /\blxd\b/i.test(summary) || !/"[^"]+"/.test(summary);
}

function listActiveChanges(node: ReachableMember): readonly SnapChange[] {
  return (node.facts.changes ?? []).filter((change) => IN_PROGRESS.has(change.status) && affectsLxd(change));
}

export function hasActiveChange(node: ReachableMember): boolean {
  return listActiveChanges(node).length > 0;
}

/** Returns whether LXD was stopped by a snapd change that is in progress, rather than by an operator. */
export function isStoppedByRefresh(node: ReachableMember): boolean {
  // snapd removes the units while it switches revisions.
  const isStopped =
    node.phase === 'stopped' || (node.phase === 'unknown' && node.facts.unit === null && node.facts.process === null);
  return isStopped && hasActiveChange(node);
}

function isUndoing(node: ReachableMember): boolean {
  return listActiveChanges(node).every(({ status }) => UNDOING.has(status));
}

/** Returns the age in ms of the oldest snapd change in progress, or null if snapd's API reported no start time. */
function getOldestChangeAgeMs(node: ReachableMember): number | null {
  const startTimes = listActiveChanges(node).flatMap((change) => change.begun ?? []);
  return startTimes.length === 0 ? null : getMemberTime(node.observation) - Math.min(...startTimes);
}

/** A refresh takes about this long to get to the start of LXD, so until then a daemon that is down does not block it. */
const NEW_CHANGE_MS = 60_000;

/** Whether the change has only just begun. Without snapd's API, its start is known to the minute, and only in UTC. */
export function isNewChange({ begun, spawn }: SnapChange, now: number): boolean {
  if (begun != null) return now - begun < NEW_CHANGE_MS;
  return [now, now - NEW_CHANGE_MS].some((at) => spawn === `today at ${new Date(at).toISOString().slice(11, 16)} UTC`);
}

/** Returns the start time of a change in progress as snapd prints it (member's clock), or null if none was printed. */
function findPrintedStartTime(affected: readonly ReachableMember[]): string | null {
  const [since] = affected.flatMap((node) =>
    listActiveChanges(node).flatMap(({ spawn }) => (spawn === null ? [] : [toSingleLine(spawn)])),
  );
  return since ?? null;
}

/**
 * Returns the last refresh or install of LXD if it failed. snapd has then restored the previous revision, and the next
 * attempt may fail too.
 */
export function findFailedRefresh(facts: Pick<MemberFacts, 'changes'>): SnapChange | null {
  const last = findLastRefresh(facts);
  return last?.status === 'Error' || last?.status === 'Undone' ? last : null;
}

export function findLastRefresh({ changes }: Pick<MemberFacts, 'changes'>): SnapChange | null {
  const isRefresh = ({ summary }: SnapChange): boolean => /^(?:auto-)?refresh\b|^install\b/i.test(summary);
  return (changes ?? []).findLast((change) => isRefresh(change) && affectsLxd(change)) ?? null;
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

export function changeEvidence(node: ReachableMember, { id, status, summary }: SnapChange): Evidence {
  return snapEvidence(node, { shows: 'change', id, status, text: summary });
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
