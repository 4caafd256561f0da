/** Rule for a release that fails to start with the same error on every member that was refreshed to it. */
import type { Finding } from '../../finding/finding.ts';
import type { PreviousRevision } from '../../finding/kinds/start-failures.ts';
import type { BinaryFacts, LogFact } from '../../observation/observation.ts';
import { findRelease, parseReleaseVersion } from '../../observation/release.ts';
import { findCurrentFatal, type DiagnosisContext, type ReachableMember } from '../diagnosis-context.ts';
import { isWrapperError } from '../facts/log-analysis.ts';
import {
  getErrorKey,
  getErrorText,
  getInstalledRelease,
  logEvidence,
  snapEvidence,
  reportIfAny,
} from '../rule-helpers.ts';
import { findLastRefresh } from '../packaging/snap-changes.ts';
import { listComparedRows } from '../versions/version-skew.ts';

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
