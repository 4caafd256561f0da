/**
 * The rules for a daemon that fails at every start for another reason than version skew. A crash loop whose newest
 * fatal line is "version is behind" is left to the rules for version skew.
 */
import { servesDatabase } from '../../cluster/liveness.ts';
import { groupBy } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import type { Finding } from '../../finding/finding.ts';
import type { PreviousRevision, StartFailuresParams } from '../../finding/kinds/start-failures.ts';
import type { BinaryFacts, LogFact } from '../../observation/observation.ts';
import { findRelease, parseReleaseVersion } from '../../observation/release.ts';
import { type DiagnosisContext, findCurrentFatal, type ReachableMember } from '../diagnosis-context.ts';
import { isWrapperError, RAFT_ERROR_PATTERNS } from '../facts/log-analysis.ts';
import {
  getErrorKey,
  getErrorText,
  getInstalledRelease,
  logEvidence,
  reportIfAny,
  snapEvidence,
  unitEvidence,
} from '../shared/rule-helpers.ts';
import { fatalEvidence, PATTERNS_WITH_OWN_FINDING, toFailureLine } from '../shared/daemon-state.ts';
import { findLastRefresh } from '../shared/snap-state.ts';
import { DAEMON, type SourceTable } from '../shared/sources.ts';
import { isClusterOperational, listComparedRows } from '../shared/version-skew.ts';
import { NO_LEADER_TEXT } from '../shared/voters.ts';

/** An abort in the C sources of dqlite or raft, or SQLite's verdict on the global database. */
const ENGINE_DAMAGE = /\bsrc\/[\w/]+\.c:\d+: .*Assertion|(?:global|cluster) database.*disk image is malformed/;

/** Errors that keep dqlite from starting although its files are intact. */
const NOT_DAMAGE =
  /no space left|address already in use|permission denied|read-only file system|too many open files|input\/output error|LZ4/i;

/** The engine's errors point to a member's files only if the same release works on the other members. */
function hasDamagedFiles(
  context: DiagnosisContext,
  { line, version }: ReachableMember & { readonly line: LogFact },
): boolean {
  if (RAFT_ERROR_PATTERNS.has(line.pattern)) return true;
  const worksElsewhere = context.reached.some((other) => servesDatabase(other) && other.version === version);
  return worksElsewhere && ENGINE_DAMAGE.test(line.text) && !NOT_DAMAGE.test(line.text);
}

export function checkOtherFailures(context: DiagnosisContext): readonly Finding[] {
  const failed = context.reached.flatMap((node) => {
    const line = findCurrentFatal(node);
    // On a read-only file system, the error is only that of the daemon's first write.
    return line === null || node.facts.isDiskReadOnly === true ? [] : [{ ...node, line }];
  });
  const raft = failed.filter((node) => hasDamagedFiles(context, node));
  const other = failed.filter((node) => {
    const { line } = node;
    if (node.phase !== 'crash-looping') return false;
    // "LXD failed to start" without a cause is not useful, so such a member is left to the fallback rule in
    // `unexplained.ts`.
    return !isWrapperError(line) && !PATTERNS_WITH_OWN_FINDING.has(line.pattern) && !raft.includes(node);
  });
  return [
    ...reportRaftDamage(context, raft),
    ...groupBy(other, ({ line }) => getErrorKey(line)).flatMap((group) => reportOtherFailure(context, group)),
  ];
}

function reportRaftDamage(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  const errors = new Set(affected.flatMap((node) => findCurrentFatal(node) ?? []).map(getErrorText));
  const isDamage = ![...errors].some((said) => NOT_DAMAGE.test(said));
  const online = context.reached.filter(servesDatabase);
  return reportIfAny(affected, {
    kind: 'raft-damaged',
    says: {
      said: errors.size === 1 ? [...errors].join('') : null,
      majority: isDamage && isClusterOperational(context) ? memberNames(online) : [],
      isFirstNode: affected.some((node) => mayBeFirstNode(context, node)),
      ...(!isDamage && { isIntact: true }),
    },
    severity: 'critical',
    evidence: affected.flatMap(fatalEvidence),
  });
}

function mayBeFirstNode({ reached }: DiagnosisContext, { facts, row }: ReachableMember): boolean {
  const address = facts.clusterAddress ?? row?.address;
  const own = reached.flatMap((node) => node.facts.raft ?? []).find((raftNode) => raftNode.address === address);
  return own === undefined || own.id === 1;
}

function reportOtherFailure(
  context: DiagnosisContext,
  group: readonly (ReachableMember & { readonly line: LogFact })[],
): readonly Finding[] {
  const [first] = group;
  if (first === undefined) return [];
  const isLeaderless = NO_LEADER_TEXT.test(first.line.text) && !context.reached.some(servesDatabase);
  return reportIfAny(group, {
    kind: 'crash-loop-other-cause',
    says: { line: toFailureLine(context, first, first.line), ...(isLeaderless && { isLeaderless }) },
    severity: 'critical',
    evidence: group.flatMap((node) => [...fatalEvidence(node), unitEvidence(node)]),
  });
}

/** The startup errors that a release can cause by itself. All other known errors point to the host or the cluster. */
const RELEASE_ERRORS: ReadonlySet<string> = new Set([
  'aborted',
  'closed_segment',
  'daemon_start_failed',
  'dqlite_start_failed',
  'engine_error',
  'global_db_failed',
  'illegal_instruction',
  'local_buckets',
  'patch_apply_failed',
  'schema_update_failed',
  'tool_missing',
  'trouble',
]);

export function failingReleaseRules(context: DiagnosisContext): readonly Finding[] {
  const failing = context.reached.flatMap((node) => {
    const line = node.phase === 'waiting' ? null : findCurrentFatal(node);
    return line !== null && isReleaseError(line) ? [{ ...node, line }] : [];
  });
  const [first] = failing;
  if (first === undefined || failing.length < context.reached.length) return [];
  if (failing.length === 1 && context.members.length > 1) return [];
  const isSame = failing.every(
    ({ line, version }) => getErrorKey(line) === getErrorKey(first.line) && version === first.version,
  );
  if (!isSame || !failing.every(wasRefreshed)) return [];
  const previous = findPreviousRevision(context, failing);
  return reportIfAny(failing, {
    kind: 'release-fails',
    says: {
      release: getInstalledRelease(first),
      said: getErrorText(first.line),
      previous,
    },
    severity: 'critical',
    evidence: failing.flatMap((node) => {
      const change = findLastRefresh(node.facts);
      return [
        logEvidence(node.member, node.line),
        ...(change === null
          ? []
          : [snapEvidence(node, { shows: 'change', id: change.id, status: change.status, text: change.summary })]),
      ];
    }),
  });
}

function isReleaseError(line: LogFact): boolean {
  return (
    RELEASE_ERRORS.has(line.pattern) &&
    !isWrapperError(line) &&
    !/no space left|disk is full|storage pools?\b|TLS handshake error|\bx509: /.test(line.text)
  );
}

/** snapd forgets a change after about a day. A refresh stays in progress for as long as it waits for LXD. */
function wasRefreshed({ facts }: ReachableMember): boolean {
  const status = findLastRefresh(facts)?.status;
  if (status !== undefined) return status === 'Done' || status === 'Doing' || status === 'Do';
  return facts.log.some(({ pattern, captures }) => pattern === 'snap_stop_reason' && captures[0] === 'snap refresh');
}

/** Returns the newest revision before the installed one that snapd retains. */
function findRetainedRevision({ facts, revision }: ReachableMember): string | null {
  const retained = [...Object.keys(facts.keptVersions ?? {}), ...facts.binaries.flatMap((one) => one.revision ?? [])];
  const toNumber = (text: string | null): number => Number(/^x?(\d+)$/.exec(text ?? '')?.[1]);
  const older = retained.filter((one) => toNumber(one) < toNumber(revision) && one !== facts.staged?.revision);
  return older.toSorted((a, b) => toNumber(b) - toNumber(a))[0] ?? null;
}

/** Null if the members do not retain the same revision. */
function findPreviousRevision(context: DiagnosisContext, nodes: readonly ReachableMember[]): PreviousRevision | null {
  const [node] = nodes;
  const revision = node === undefined ? null : findRetainedRevision(node);
  if (node === undefined || revision === null || nodes.some((one) => findRetainedRevision(one) !== revision))
    return null;
  const findBinary = (wanted: string | null): BinaryFacts | undefined =>
    node.facts.binaries.find((one) => one.revision === wanted);
  const version = node.facts.keptVersions?.[revision] ?? '';
  const known = findRelease(context.releases, version);
  const extensions = findBinary(revision)?.extensions ?? known?.extensions ?? Infinity;
  const isBehind = known?.hasFix !== true && listComparedRows(context).some((row) => row.apiExtensions > extensions);
  return {
    revision,
    release: parseReleaseVersion(version),
    ...(isBehind && { isBehind }),
    canOpenDatabase: canOpenDatabase(context, node, findBinary(revision), findBinary(node.revision)),
  };
}

/** LXD cannot open a database that a newer release has migrated. Null if that cannot be determined. */
function canOpenDatabase(
  { rows }: DiagnosisContext,
  node: ReachableMember,
  previous: BinaryFacts | undefined,
  installed: BinaryFacts | undefined,
): boolean | null {
  if (previous?.schema == null || installed?.schema == null) return null;
  if ((rows?.databaseSchema ?? 0) > previous.schema) return false;
  if (previous.localSchema !== installed.localSchema) return null;
  // A migration that fails is rolled back. Otherwise a dump with the old schema can predate the migration.
  return previous.schema === installed.schema || findCurrentFatal(node)?.pattern === 'schema_update_failed'
    ? true
    : null;
}

export const START_FAILURES_SOURCES: SourceTable<StartFailuresParams> = {
  'crash-loop-other-cause': DAEMON,
  'raft-damaged': DAEMON,
  'release-fails': DAEMON,
};
