/**
 * Rules for contradictory facts: every daemon reports ready but none can query the cluster database, or a daemon uses a
 * name that differs from its row in the nodes table.
 */
import { memberNames, type MemberName } from '../../common/ids.ts';
import type { Finding } from '../../finding/finding.ts';
import type { LogFact } from '../../observation/observation.ts';
import { isRecentLine, pickNewestLine } from '../facts/log-analysis.ts';
import { isDiskFull } from '../host/host.ts';
import { hasJustStarted, type ReachableMember, type DiagnosisContext } from '../diagnosis-context.ts';
import { ownRowEvidence, getErrorText, apiEvidence, logEvidence, reportIfAny, partEvidence } from '../rule-helpers.ts';
import { isReady } from '../../cluster/liveness.ts';
import { getMemberTime, isLive } from '../../cluster/freshness.ts';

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

export function isDiskError({ text }: LogFact): boolean {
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
export function findRecentDatabaseError(node: ReachableMember): LogFact | null {
  const now = getMemberTime(node.observation);
  return pickNewestLine(
    node.facts.log.filter((line) => DATABASE_ERROR_PATTERNS.has(line.pattern) && isRecentLine(line, now)),
  );
}

/**
 * After `lxc cluster rename`, a daemon keeps its old name until it restarts. The row of the nodes table with its
 * address identifies the member.
 */
export function usesOldName({ rows }: DiagnosisContext, node: ReachableMember): boolean {
  const { api, clusterAddress } = node.facts;
  const ownRow = rows?.rows.find((row) => row.address === clusterAddress);
  return api !== null && api.serverName !== null && api.serverName !== node.member && ownRow?.name === node.member;
}

export function checkOutdatedName(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => usesOldName(context, node));
  return reportIfAny(affected, {
    kind: 'name-outdated',
    says: { oldNames: affected.map((node) => node.facts.api?.serverName ?? '') },
    severity: 'warning',
    evidence: [
      ...affected.map((node) => apiEvidence(node, { shows: 'own-name', name: node.facts.api?.serverName ?? '' })),
      ...ownRowEvidence(context, affected),
      ...affected.flatMap((node) => {
        const line = pickNewestLine(node.facts.log.filter(({ text }) => text.includes('Missing event connection')));
        return line === null ? [] : [logEvidence(node.member, line)];
      }),
    ],
  });
}
