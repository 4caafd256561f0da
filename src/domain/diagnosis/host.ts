/**
 * Rules for host conditions that affect whether a recovery is safe: clock skew, disk space, LXCFS and LXD's cluster
 * healing.
 */
import { type Finding, createFinding } from '../finding/finding.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import { findNewestLine } from './log-analysis.ts';
import { MAX_CLOCK_SKEW_MS } from './connectivity.ts';
import type { ReachableMember, DiagnosisContext } from './diagnosis-context.ts';
import { isMemberOnline } from './version-skew.ts';
import { apiEvidence, logEvidence, memberNames } from './rule-helpers.ts';

/** Required free space as a multiple of the database size: room for the backup, the database and one more copy. */
const DISK_FACTOR = 3;
/** Minimum free space. A raft segment is 8 MiB, and LXD stops writing when there is no room for a few segments. */
const MIN_FREE_BYTES = 64 * 1024 * 1024;
const DISK_CRITICAL_BYTES = 8 * 1024 * 1024;

export function hostRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkClockSkew(context), ...checkDiskSpace(context), ...checkLxcfs(context), ...checkHealing(context)];
}

interface MemberWithOffset extends ReachableMember {
  readonly offsetMs: number;
}

/**
 * Compares the members' clocks with each other first, because LXD's heartbeats depend on that, and then with Lockstep's
 * clock.
 */
function checkClockSkew(context: DiagnosisContext): readonly Finding[] {
  const measured = context.reached.flatMap((node) =>
    node.facts.clockOffsetMs === null ? [] : [{ ...node, offsetMs: node.facts.clockOffsetMs }],
  );
  const skewedFromPeers = findClockOutliers(measured);
  if (skewedFromPeers.length > 0) return [reportClockSkew(context, skewedFromPeers, measured, 'members')];
  const skewedFromLockstep = measured.filter((node) => Math.abs(node.offsetMs) > MAX_CLOCK_SKEW_MS);
  if (skewedFromLockstep.length > 0) return [reportClockSkew(context, skewedFromLockstep, measured, 'here')];
  return checkLoggedClockSkew(context);
}

/**
 * Returns the members whose clock offset is further than `MAX_CLOCK_SKEW_MS` from the median, or all members if there
 * is no clear median.
 */
function findClockOutliers(measured: readonly MemberWithOffset[]): readonly MemberWithOffset[] {
  const offsets = measured.map((node) => node.offsetMs).toSorted((a, b) => a - b);
  const spread = (offsets.at(-1) ?? 0) - (offsets[0] ?? 0);
  if (spread <= MAX_CLOCK_SKEW_MS) return [];
  const median = offsets[Math.floor((offsets.length - 1) / 2)] ?? 0;
  const far = measured.filter((node) => Math.abs(node.offsetMs - median) > MAX_CLOCK_SKEW_MS);
  return measured.length === 2 || far.length === 0 ? measured : far;
}

function reportClockSkew(
  context: DiagnosisContext,
  affected: readonly MemberWithOffset[],
  all: readonly MemberWithOffset[],
  reference: 'members' | 'here',
): Finding {
  const offsets = affected.map(({ member, offsetMs }) => ({ member, offsetMs }));
  return createFinding(
    { kind: 'clock-skew', members: memberNames(affected), says: { of: reference, offsets } },
    {
      severity: 'warning',
      evidence: all.map((node) => ({
        member: node.member,
        source: 'ssh',
        at: node.observation.at,
        says: { shows: 'clock', offsetMs: node.offsetMs },
      })),
      command: buildNextCommand('status', context.cluster),
    },
  );
}

/** Reports clock skew that LXD has logged on members whose clock offset the probe could not measure. */
function checkLoggedClockSkew(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const line = node.facts.clockOffsetMs === null ? findNewestLine(node.facts, ['time_skew']) : null;
    return line === null ? [] : [{ ...node, line }];
  });
  if (affected.length === 0) return [];
  return [
    createFinding(
      { kind: 'clock-skew', members: memberNames(affected), says: { of: 'logged' } },
      {
        severity: 'warning',
        evidence: affected.map(({ member, line }) => logEvidence(member, line)),
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}

function checkDiskSpace(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const { disk } = node.facts;
    if (disk === null) return [];
    const needed = Math.max(DISK_FACTOR * disk.databaseBytes, MIN_FREE_BYTES);
    return disk.freeBytes < needed ? [{ ...node, disk, needed }] : [];
  });
  if (affected.length === 0) return [];
  return [
    createFinding(
      {
        kind: 'disk-low',
        members: memberNames(affected),
        says: { free: affected.map(({ member, disk }) => ({ member, bytes: disk.freeBytes })), factor: DISK_FACTOR },
      },
      {
        severity: affected.some((node) => node.disk.freeBytes < DISK_CRITICAL_BYTES) ? 'critical' : 'warning',
        evidence: affected.map((node) => ({
          member: node.member,
          source: 'ssh',
          at: node.observation.at,
          says: {
            shows: 'disk',
            databaseBytes: node.disk.databaseBytes,
            freeBytes: node.disk.freeBytes,
            neededBytes: node.needed,
          },
        })),
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}

/** Reports members that have running instances but no LXCFS process, which running containers need. */
function checkLxcfs(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const { install, lxcfsPid, instances } = node.facts;
    // Instances and LXCFS come from the same read of the process table, so if instances were found, a null LXCFS pid
    // means that it is not running.
    const count = instances?.running.length ?? 0;
    return install === 'snap' && lxcfsPid === null && count > 0 ? [{ ...node, count }] : [];
  });
  if (affected.length === 0) return [];
  return [
    createFinding(
      { kind: 'lxcfs-dead', members: memberNames(affected), says: {} },
      {
        severity: 'warning',
        evidence: affected.map((node) => apiEvidence(node, { shows: 'no-lxcfs', instances: node.count })),
        command: buildNextCommand('explain', context.cluster),
      },
    ),
  ];
}

/**
 * Warns about cluster healing, which treats a crash-looping member as dead and may start its instances a second time on
 * another member.
 */
function checkHealing(context: DiagnosisContext): readonly Finding[] {
  const [healing] = context.reached.flatMap((node) => {
    const threshold = node.facts.settings?.healingThresholdS ?? 0;
    return threshold > 0 ? [{ ...node, threshold }] : [];
  });
  const offline = context.members.filter((node) => !isMemberOnline(node));
  if (healing === undefined || offline.length === 0) return [];
  return [
    createFinding(
      { kind: 'healing-on', members: memberNames(offline), says: { thresholdS: healing.threshold } },
      {
        severity: 'warning',
        evidence: [apiEvidence(healing, { shows: 'healing', thresholdS: healing.threshold })],
        command: buildNextCommand('recover', context.cluster, { 'dry-run': true }),
      },
    ),
  ];
}
