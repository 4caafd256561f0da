/**
 * The rules for a cluster database that answers slowly or not at all, although it has a quorum. `isolationRules` run
 * after the rules for host, membership, certificates and links, whose findings explain the same symptoms better.
 */
import { findSilenceMs, getMemberTime, hasLiveRead, isLive } from '../../cluster/freshness.ts';
import { isReady, servesDatabase } from '../../cluster/liveness.ts';
import { type MemberName, memberNames } from '../../common/ids.ts';
import type { Finding } from '../../finding/finding.ts';
import type { DatabaseParams } from '../../finding/kinds/database.ts';
import { findKnownProblem } from '../../observation/known-problems.ts';
import type { FailedPart, LogFact } from '../../observation/observation.ts';
import {
  type DiagnosisContext,
  getDaemonAgeMs,
  hasJustStarted,
  isStandalone,
  type ReachableMember,
} from '../diagnosis-context.ts';
import {
  findNewestLine,
  getWaitReason,
  isRecentLine,
  pickNewestLine,
  WAITING_FOR_LEADER,
} from '../facts/log-analysis.ts';
import {
  getErrorText,
  hasRootCause,
  lineEvidence,
  logEvidence,
  partEvidence,
  reportIfAny,
} from '../shared/rule-helpers.ts';
import { isDiskFull } from '../shared/disk-space.ts';
import { acrossMembers, hasPart, onMember, proves, type SourceTable } from '../shared/sources.ts';
import { getOutageLogEnd } from '../shared/symptom-age.ts';
import { isClusterOperational } from '../shared/version-skew.ts';

/** Returns the clustered members that run, if all of them are online but none could query the global database. */
function listMembersWithoutDatabase(
  context: DiagnosisContext,
  earlier: readonly Finding[],
): readonly ReachableMember[] {
  const { rows, reached } = context;
  // Without quorum no query can succeed, and `quorum-lost` already reports that.
  if (isLive(rows) || earlier.some(({ kind }) => kind === 'quorum-lost')) return [];
  const clustered = reached.filter((node) => node.facts.clustered !== false && !isOutOfService(node));
  // While some members are starting or failing to start, a single timed-out database query proves nothing. A later
  // probe will decide.
  const failing = clustered.filter(
    (node) => isReady(node) && node.facts.failedParts.some(({ part }) => part === 'global'),
  );
  return failing.length === clustered.length ? failing : [];
}

/** Returns whether the daemon is stopped or has long been silent, so that the others cannot be waiting for its start. */
function isOutOfService(node: ReachableMember): boolean {
  return node.phase === 'stopped' || (node.phase === 'unknown' && node.facts.process !== null && !hasJustStarted(node));
}

const DATABASE_ERROR_PATTERNS: ReadonlySet<string> = new Set(['cli_tx', 'engine_error', 'no_leader', 'trouble']);

/** SQLite errors that indicate a problem with the disk or the database files. */
const DISK_ERROR = /disk I\/O error|malformed|readonly database|disk is full|unable to open database file/;

function isDiskError({ text }: LogFact): boolean {
  return DISK_ERROR.test(text);
}

export function checkDatabaseUnresponsive(context: DiagnosisContext, earlier: readonly Finding[]): readonly Finding[] {
  const affected = listMembersWithoutDatabase(context, earlier);
  const lines = affected.flatMap((node) => {
    const line = findRecentDatabaseError(node);
    return line === null ? [] : [{ member: node.member, line }];
  });
  return reportIfAny(affected, {
    kind: 'database-silent',
    says: {
      said: lines[0] === undefined ? null : getErrorText(lines[0].line),
      isDisk: lines.some(({ line }) => isDiskError(line)),
      spares: listSpareMembers(context),
      full: memberNames(context.reached.filter(isDiskFull)),
    },
    severity: 'critical',
    evidence: [
      ...lines.map(({ member, line }) => logEvidence(member, line)),
      ...affected.flatMap((node) =>
        partEvidence(
          node,
          node.facts.failedParts.filter(({ part }) => part === 'global'),
        ),
      ),
    ],
  });
}

function listSpareMembers({ reached }: DiagnosisContext): readonly MemberName[] {
  const raft = reached.find(({ facts }) => facts.raft !== null)?.facts.raft ?? [];
  const spares = reached.filter(({ facts }) =>
    raft.some((node) => node.role === 'spare' && node.address === facts.clusterAddress),
  );
  return memberNames(spares);
}

/** Returns the member's newest recent log line about a database error. */
function findRecentDatabaseError(node: ReachableMember): LogFact | null {
  const now = getMemberTime(node.observation);
  return pickNewestLine(
    node.facts.log.filter((line) => DATABASE_ERROR_PATTERNS.has(line.pattern) && isRecentLine(line, now)),
  );
}

/** `explained` are the members for which an earlier finding gives the cause. */
export function isolationRules(context: DiagnosisContext, explained: ReadonlySet<string>): readonly Finding[] {
  if (!isLive(context.rows)) return [];
  const candidates = context.reached.filter((node) => !explained.has(node.member) && !isStandalone(node));
  return [...checkUnresponsive(context, candidates), ...checkLeaderless(context, candidates)];
}

/** The requests that a ready daemon must answer: a query of the global database, `/1.0` and the member list. */
function listUnanswered({ facts }: ReachableMember): readonly FailedPart[] {
  return facts.failedParts.filter(
    ({ part, reason }) => ['global', 'api', 'members'].includes(part) && ['timed-out', 'failed'].includes(reason),
  );
}

/** A daemon gives up its connection to a vanished leader within this time. */
const RECONNECT_MS = 2 * 60_000;

function listJustLost({ members }: DiagnosisContext): readonly MemberName[] {
  return memberNames(members.filter((node) => !node.reachable && (findSilenceMs(node) ?? Infinity) < RECONNECT_MS));
}

function checkUnresponsive(context: DiagnosisContext, candidates: readonly ReachableMember[]): readonly Finding[] {
  const affected = candidates.filter((node) => isReady(node) && listUnanswered(node).length > 0);
  const responsive = context.reached.filter((node) => servesDatabase(node) && listUnanswered(node).length === 0);
  // If no member answers while one is offline, they may all be waiting for that one.
  if (responsive.length === 0 && !context.members.every(isReady)) return [];
  const diskErrors = affected.flatMap((node) => {
    const line = findRecentDatabaseError(node);
    return line !== null && isDiskError(line) ? [{ member: node.member, line }] : [];
  });
  const request = affected.every(hasLiveRead) ? 'api' : 'database';
  const lost = request === 'database' && diskErrors.length === 0 ? listJustLost(context) : [];
  return reportIfAny(affected, {
    kind: 'member-unresponsive',
    says: {
      request,
      ...(lost.length > 0 && { lost }),
      responsive: memberNames(responsive),
      diskError: diskErrors[0] === undefined ? null : getErrorText(diskErrors[0].line),
    },
    severity: responsive.length > 0 ? 'warning' : 'critical',
    evidence: [
      ...diskErrors.map(({ member, line }) => logEvidence(member, line)),
      ...affected.flatMap((node) => partEvidence(node, listUnanswered(node))),
    ],
  });
}

/** A starting daemon finds an existing leader within seconds. It makes an attempt about every three. */
const MAX_LEADER_SEARCH_MS = 5 * 60_000;
const MAX_LEADER_SEARCH_ATTEMPTS = 100;

function hasSearchedTooLong(node: ReachableMember): boolean {
  const ageMs = getDaemonAgeMs(node);
  const attempts = Number(findNewestLine(node.facts, ['connecting_global_db'])?.captures[0] ?? 0);
  return ageMs === null ? attempts > MAX_LEADER_SEARCH_ATTEMPTS : ageMs > MAX_LEADER_SEARCH_MS;
}

function checkLeaderless(context: DiagnosisContext, candidates: readonly ReachableMember[]): readonly Finding[] {
  const affected = candidates.filter(
    (node) =>
      node.phase === 'waiting' &&
      !hasLiveRead(node) &&
      getWaitReason(node.facts) === 'leader' &&
      hasSearchedTooLong(node),
  );
  if (!isClusterOperational(context)) return [];
  const responsive = context.reached.filter(servesDatabase);
  return reportIfAny(affected, {
    kind: 'member-unresponsive',
    says: { request: 'leader', responsive: memberNames(responsive), diskError: null },
    severity: 'warning',
    evidence: affected.flatMap((node) => lineEvidence(node, findNewestLine(node.facts, WAITING_FOR_LEADER))),
  });
}

const WINDOW_MS = 10 * 60_000;
const MIN_TIMEOUTS = 3;
/** A change of leader causes a burst of timeouts that is shorter than this. */
const MIN_SPAN_MS = 2 * 60_000;

/** An outage explains the timeouts, so the rule needs all members online, and ignores lines from before its end or any start. */
export function checkSlowDatabase(context: DiagnosisContext, earlier: readonly Finding[]): readonly Finding[] {
  if (hasRootCause(earlier) || !context.members.every(isReady)) return [];
  const windowMs = Math.min(WINDOW_MS, ...context.reached.flatMap((node) => getDaemonAgeMs(node) ?? []));
  const affected = context.reached.flatMap((node) => {
    const id = { kind: 'database-slow', member: node.member, subject: null };
    const predatesOutage = findKnownProblem(context.observation.known, id) !== undefined;
    const outageEnd = predatesOutage ? -Infinity : getOutageLogEnd(context, node);
    const since = Math.max(getMemberTime(node.observation) - windowMs, outageEnd);
    const lines = node.facts.log.filter(
      ({ pattern, at }) => pattern === 'transaction_timeout' && at !== null && at > since,
    );
    const [first, last] = [lines[0], lines.at(-1)];
    // Only the newest lines are kept, so a dense series begins before the first of them.
    const series = node.facts.logSeries?.find(({ key }) => key === 'transaction_timeout');
    const firstAt = Math.min(first?.at ?? 0, Math.max(since, series?.firstAt ?? Infinity));
    const isRepeated = lines.length >= MIN_TIMEOUTS && (last?.at ?? 0) - firstAt >= MIN_SPAN_MS;
    return isRepeated && last !== undefined ? [{ member: node.member, last }] : [];
  });
  return reportIfAny(affected, {
    kind: 'database-slow',
    says: {},
    severity: 'warning',
    evidence: affected.map(({ member, last }) => logEvidence(member, last)),
  });
}

const DATABASE = onMember(proves('database'));

export const DATABASE_SOURCES: SourceTable<DatabaseParams> = {
  'database-silent': DATABASE,
  'member-unresponsive': DATABASE,
  'database-slow': acrossMembers(
    servesDatabase,
    hasPart('log'),
    (_, { diagnosis }) => !hasRootCause(diagnosis.findings),
  ),
};
