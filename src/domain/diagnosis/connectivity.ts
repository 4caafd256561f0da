/**
 * Rules for members that Lockstep could not reach. If another member supplied a live nodes table, the finding includes
 * the unreachable member's last heartbeat. A host that the cluster has lost too is reported as down, although a network
 * partition looks the same, so no procedure may take that for proof that it is off.
 */
import { type Evidence, type Finding, createFinding, type Severity } from '../finding/finding.ts';
import type { Reachability } from '../observation/observation.ts';
import type { FindingData } from '../message-params/finding-params.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import { HOUR_MS } from '../time/units.ts';
import type { MemberContext, DiagnosisContext } from './diagnosis-context.ts';
import { getOutageSeverity, hasLiveDatabase, isMemberOnline } from './version-skew.ts';
import { memberNames, sshEvidence } from './rule-helpers.ts';
import { pickNewestLine } from './log-analysis.ts';

/**
 * Maximum tolerated clock skew. Above it, LXD logs a warning, heartbeat ages are meaningless, and Lockstep makes no
 * changes.
 */
export const MAX_CLOCK_SKEW_MS = 5_000;

/** LXD's default for `cluster.offline_threshold`. */
const DEFAULT_OFFLINE_THRESHOLD_S = 20;

export function connectivityRules(context: DiagnosisContext): readonly Finding[] {
  return [
    ...checkUnreachable(context),
    ...checkAuthFailed(context),
    ...checkHostKeys(context),
    ...checkSudoRefused(context),
    ...checkProgramMissing(context),
    ...checkProgramRefused(context),
  ];
}

function filterByReachability(
  context: DiagnosisContext,
  ...kinds: readonly Reachability['kind'][]
): readonly MemberContext[] {
  return context.members.filter(
    ({ member, observation }) => kinds.includes(observation.reach.kind) && !context.declaredDead.includes(member),
  );
}

/** A host that has been silent for this long is not merely rebooting. */
const LONG_GONE_MS = HOUR_MS;

function checkUnreachable(context: DiagnosisContext): readonly Finding[] {
  const affected = filterByReachability(context, 'unreachable', 'timed-out', 'lost');
  if (affected.length === 0) return [];
  const areAllUnreachable = affected.length === context.members.length;
  const heartbeats = areAllUnreachable
    ? []
    : affected.map((node) => findLastHeartbeat(context, node)).filter((one) => one !== null);
  const answering = affected.filter((node) => findSilenceMs(context, node) !== null && answersPeers(context, node));
  const isStopping = answering.some((node) => rejectsHeartbeats(context, node));
  const down = affected.filter(
    (node) => findSilenceMs(context, node) !== null && !answering.includes(node) && !reactsToSsh(node),
  );
  const gone = affected.filter(
    (node) => !answering.includes(node) && (findSilenceMs(context, node) ?? 0) >= LONG_GONE_MS,
  );
  const target = context.reached.find(
    (node) => isMemberOnline(node) && hasLiveDatabase(node) && node.row?.state === 'created',
  );
  const longGone =
    gone.length === 0 || target === undefined ? null : { members: memberNames(gone), target: target.member };
  return [
    createFinding(
      {
        kind: 'member-unreachable',
        members: memberNames(affected),
        says: {
          isEverybody: areAllUnreachable,
          heard: heartbeats.map(({ says }) => says),
          ...(down.length > 0 && { down: memberNames(down) }),
          longGone,
          ...(answering.length > 0 && { answering: { members: memberNames(answering), isStopping } }),
        },
      },
      {
        severity: getOutageSeverity(context),
        evidence: [...affected.map(sshEvidence), ...heartbeats.map(({ evidence }) => evidence)],
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}

/** A host that refuses the connection, or that accepts it and then stalls, may well be running its instances. */
function reactsToSsh({ observation: { reach } }: MemberContext): boolean {
  return reach.kind !== 'unreachable' || reach.sign !== undefined;
}

function answersPeers({ reached }: DiagnosisContext, { row }: MemberContext): boolean {
  return reached
    .flatMap(({ facts }) => facts.connectivity?.peers ?? [])
    .some(({ address, result }) => address === row?.address && (result === 'connected' || result === 'no-handshake'));
}

/** LXD answers a heartbeat with status 503 while it shuts down. */
function rejectsHeartbeats({ reached }: DiagnosisContext, { row }: MemberContext): boolean {
  const failures = reached.flatMap(({ facts }) =>
    facts.log.filter(({ pattern, text }) => pattern === 'heartbeat_failed' && text.includes(row?.address ?? '')),
  );
  return /\b503 Service/.test(pickNewestLine(failures)?.text ?? '');
}

type LastHeartbeat = FindingData<'member-unreachable'>['says']['heard'][number];

/** Returns the last heartbeat of an unreachable member according to the live nodes table, or null if unknown. */
function findLastHeartbeat(
  context: DiagnosisContext,
  node: MemberContext,
): { says: LastHeartbeat; evidence: Evidence } | null {
  const rows = context.rows;
  const age = getHeartbeatAgeMs(context, node);
  if (rows === null || age === null) return null;
  const agoS = Math.max(0, Math.round(age / 1000));
  return {
    says: { member: node.member, agoS, isLost: age > getOfflineThresholdMs(context) },
    evidence: {
      member: node.member,
      source: 'row',
      at: rows.at,
      says: { shows: 'heartbeat', of: node.member, agoS, reader: rows.member, thresholdS: null },
    },
  };
}

/**
 * Returns the age of the member's heartbeat at the time of the live read of the nodes table. Null if there was no live
 * read or the members' clocks are skewed. The leader writes heartbeats with its own clock, and the leader is not known
 * here, so the median of the members' clocks is used instead.
 */
export function getHeartbeatAgeMs(context: DiagnosisContext, node: Pick<MemberContext, 'row'>): number | null {
  const rows = context.rows;
  const heartbeat = node.row?.heartbeatMs ?? null;
  if (rows === null || rows.source !== 'live' || heartbeat === null) return null;
  const offsets = context.reached.flatMap((one) => one.facts.clockOffsetMs ?? []).toSorted((a, b) => a - b);
  const first = offsets[0] ?? 0;
  if ((offsets.at(-1) ?? 0) - first > MAX_CLOCK_SKEW_MS) return null;
  return rows.at + (offsets[Math.floor(offsets.length / 2)] ?? 0) - heartbeat;
}

/** The table was read at some time during its probe. Guards that need a recent heartbeat assume the probe's end. */
export function getMaxHeartbeatAgeMs(context: DiagnosisContext, node: MemberContext): number | null {
  const { rows, members } = context;
  const ageMs = getHeartbeatAgeMs(context, node);
  if (rows === null || ageMs === null) return null;
  const readerAt = members.find(({ member }) => member === rows.member)?.observation.at ?? rows.at;
  return ageMs + Math.max(0, readerAt - rows.at);
}

/** Returns the age of the member's last heartbeat if the cluster considers the member offline, and otherwise null. */
export function findSilenceMs(context: DiagnosisContext, node: MemberContext): number | null {
  const ageMs = getHeartbeatAgeMs(context, node);
  return ageMs !== null && ageMs > getOfflineThresholdMs(context) ? ageMs : null;
}

export function getOfflineThresholdMs(context: DiagnosisContext): number {
  const configured = context.reached
    .map((node) => node.facts.settings?.offlineThresholdS ?? null)
    .find((one) => one !== null);
  return (configured ?? DEFAULT_OFFLINE_THRESHOLD_S) * 1000;
}

function checkAuthFailed(context: DiagnosisContext): readonly Finding[] {
  const affected = filterByReachability(context, 'auth-failed');
  return reportAccessDenied(
    affected,
    { kind: 'auth-failed', members: memberNames(affected), says: {} },
    getOutageSeverity(context),
  );
}

function checkSudoRefused(context: DiagnosisContext): readonly Finding[] {
  const affected = filterByReachability(context, 'sudo-refused');
  return reportAccessDenied(
    affected,
    { kind: 'sudo-refused', members: memberNames(affected), says: {} },
    getOutageSeverity(context),
  );
}

function checkProgramMissing(context: DiagnosisContext): readonly Finding[] {
  const affected = filterByReachability(context, 'program-missing');
  return reportAccessDenied(
    affected,
    { kind: 'program-missing', members: memberNames(affected), says: { cluster: context.cluster } },
    getOutageSeverity(context),
  );
}

function checkProgramRefused(context: DiagnosisContext): readonly Finding[] {
  const affected = filterByReachability(context, 'program-refused');
  return reportAccessDenied(
    affected,
    { kind: 'program-refused', members: memberNames(affected), says: {} },
    getOutageSeverity(context),
  );
}

function checkHostKeys(context: DiagnosisContext): readonly Finding[] {
  return (['changed', 'revoked', 'unknown', 'known-hosts-unreadable'] as const).flatMap((reason) => {
    const affected = context.members.filter((node) => {
      const { reach } = node.observation;
      return reach.kind === 'host-key-refused' && reach.reason === reason;
    });
    const isCritical = reason === 'changed' || reason === 'revoked';
    const findingData = { kind: 'host-key-changed', members: memberNames(affected), says: { reason } } as const;
    return reportAccessDenied(affected, findingData, isCritical ? 'critical' : getOutageSeverity(context));
  });
}

function reportAccessDenied(
  affected: readonly MemberContext[],
  findingData: FindingData,
  severity: Severity,
): readonly Finding[] {
  if (affected.length === 0) return [];
  return [
    createFinding(findingData, { severity, evidence: affected.map(sshEvidence), command: buildNextCommand('doctor') }),
  ];
}
